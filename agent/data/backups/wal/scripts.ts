import { SESSION_OPTIONS } from '../../databases/core/postgres-session.ts';

export const WAL_SLOT = 'shoal_archive';

const PSQL = `export PGUSER="\${POSTGRES_USER:-postgres}" PGDATABASE=postgres PGAPPNAME=${WAL_SLOT}
export PGOPTIONS='${SESSION_OPTIONS} -c search_path=pg_catalog -c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off -c statement_timeout=0'
set -- psql --no-psqlrc --quiet --set ON_ERROR_STOP=1`;

/**
 * Limits the log that a slot can hold back to a quarter of the free disk, from 32 MiB to 8 GiB, and then runs the queries on its input.
 * A user's own limit stays. Shoal knows its own by the extra megabyte, which PostgreSQL rounds off.
 */
export const readLogCommand = [
  'sh',
  '-ec',
  `${PSQL}
segments=$(($(stat -f -c '%a * %S' "$PGDATA/pg_wal/") / 4 / 16777216))
"$@" --set segments="$segments" >/dev/null <<'END'
SELECT format('ALTER SYSTEM SET max_slot_wal_keep_size = %s', wanted), 'SELECT pg_reload_conf()'
FROM pg_settings, least(greatest(:segments, 2), 512) AS segments, int8(segments * 16 + 1) AS wanted
WHERE name = 'max_slot_wal_keep_size' AND setting <> wanted::text AND (setting = '-1' OR setting::int % 16 = 1) \\gexec
END
exec "$@"`,
];

/** Drops the slot. With the argument `standby`, it leaves that of a primary. */
export const dropSlotCommand = [
  'sh',
  '-ec',
  `only=$1
${PSQL}
exec "$@" --set only="$only" <<'END'
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = '${WAL_SLOT}' AND (:'only' <> 'standby' OR pg_is_in_recovery());
END`,
  'sh',
];

/**
 * Replays log on the copy of a data directory, and leaves a server that was shut down cleanly. Its input is the line
 * `DAY TIME USER`, then `FILE OFFSET SIZE` and the bytes for each write, and last `end LSN`.
 */
const REPLAY = `
read -r day time user
log=$PGDATA/shoal-replay
control() { pg_controldata | sed -n "s/^$1: *//p"; }
fail() { echo "$1" >&2; grep -E 'FATAL|PANIC|invalid|incorrect' /tmp/server.log | tail -n 3 >&2; exit 1; }
segment=$(control 'Bytes per WAL segment')
cd "$PGDATA"
chmod 700 .
rm -rf "$log" postmaster.pid standby.signal pg_replslot/${WAL_SLOT}
mkdir "$log"
# The log stays outside pg_wal, all of which PostgreSQL replays before it looks at the target.
while read -r file offset size && [ "$file" != end ]; do
  if [[ $file != *.history && ! -e $log/$file ]]; then
    [ ! -e "pg_wal/$file" ] || cp "pg_wal/$file" "$log/"
    truncate -s "$segment" "$log/$file"
  fi
  dd of="$log/$file" bs="$size" count=1 seek="$offset" iflag=fullblock oflag=seek_bytes conv=notrunc status=none
done
[ "$file" = end ]
echo 'local all all trust' >/tmp/hba.conf
: >/tmp/empty.conf
export PGHOST=/tmp PGPORT=5432 PGUSER=$user PGDATABASE=postgres PGOPTIONS='-c search_path=pg_catalog'

# The server's own settings may need files and hosts that are not here, and none of its jobs may run.
recover() {
  touch recovery.signal
  postgres --config_file=/tmp/empty.conf --data_directory="$PGDATA" --hba_file=/tmp/hba.conf --ident_file=/tmp/empty.conf \\
    --listen_addresses= --port=5432 --unix_socket_directories=/tmp --ssl=off --archive_mode=off --hot_standby=off \\
    --synchronous_standby_names= --shared_preload_libraries= --shared_buffers=128MB --huge_pages=off --autovacuum=off \\
    --logging_collector=off --log_destination=stderr --log_statement=none --lc_messages=C \\
    --max_logical_replication_workers=0 --max_replication_slots=256 --default_transaction_read_only=off \\
    --wal_level="$(control 'wal_level setting')" --track_commit_timestamp="$(control 'track_commit_timestamp setting')" \\
    --max_prepared_transactions="$(control 'max_prepared_xacts setting')" \\
    --restore_command='cp shoal-replay/%f %p' --recovery_target_action=promote "$@" </dev/null >/tmp/server.log 2>&1 &
  until pg_isready --quiet; do
    kill -0 $! 2>/dev/null || return 1
    sleep 0.2
  done
}

if ! recover --recovery_target_time="$day $time"; then
  # PostgreSQL stops only at a commit after the target. Without one, the whole log is wanted.
  grep -q 'recovery ended before configured recovery target' /tmp/server.log && recover || fail 'The server did not start.'
  # It also takes a damaged record for the end. The last record may be incomplete, and that of a large commit has megabytes.
  [ "$(psql -XAtc "SELECT '$offset' - pg_current_wal_lsn() < 4194304")" = t ] || fail 'The log is damaged.'
fi
rm -rf "$log"
kill -INT $!
wait $!`;

/** Runs the replay as the owner of the data directory. Its argument is the path of the volume. */
export const replayCommand = [
  'bash',
  '-ec',
  `[ -e "$PGDATA/global/pg_control" ] || PGDATA=$(find "$1" -maxdepth 5 -path '*/global/pg_control' | head -n 1)
export PGDATA=\${PGDATA%/global/pg_control} LC_ALL=C
[ "$EUID" = 0 ] || exec bash -ec "$0"
exec "$(command -v gosu || command -v su-exec)" "$(stat -c %u:%g "$PGDATA/PG_VERSION")" bash -ec "$0"`,
  REPLAY,
];
