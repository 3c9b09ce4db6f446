# shellcheck shell=bash
# Replays log on the copy of a data directory, and leaves a server that was shut down cleanly. Arguments: SLOT
# Its input is the line `DAY TIME USER`, then `FILE OFFSET SIZE` and the bytes for each write, and last `end LSN`.
read -r day time user
log=$PGDATA/shoal-replay
control() { pg_controldata | sed -n "s/^$1: *//p"; }
fail() { echo "$1" >&2; grep -E 'FATAL|PANIC|invalid|incorrect' /tmp/server.log | tail -n 3 >&2; exit 1; }
segment=$(control 'Bytes per WAL segment')
# shellcheck disable=SC2164 # the shell runs with -e
cd "$PGDATA"
chmod 700 .
rm -rf "$log" postmaster.pid standby.signal "pg_replslot/${1:?}"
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
  postgres --config_file=/tmp/empty.conf --data_directory="$PGDATA" --hba_file=/tmp/hba.conf --ident_file=/tmp/empty.conf \
    --listen_addresses= --port=5432 --unix_socket_directories=/tmp --ssl=off --archive_mode=off --hot_standby=off \
    --synchronous_standby_names= --shared_preload_libraries= --shared_buffers=128MB --huge_pages=off --autovacuum=off \
    --logging_collector=off --log_destination=stderr --log_statement=none --lc_messages=C \
    --max_logical_replication_workers=0 --max_replication_slots=256 --default_transaction_read_only=off \
    --wal_level="$(control 'wal_level setting')" --track_commit_timestamp="$(control 'track_commit_timestamp setting')" \
    --max_prepared_transactions="$(control 'max_prepared_xacts setting')" \
    --restore_command='cp shoal-replay/%f %p' --recovery_target_action=promote "$@" </dev/null >/tmp/server.log 2>&1 &
  until pg_isready --quiet; do
    kill -0 $! 2>/dev/null || return 1
    sleep 0.2
  done
}

if ! recover --recovery_target_time="$day $time"; then
  # PostgreSQL stops only at a commit after the target. Without one, the whole log is wanted.
  # shellcheck disable=SC2015 # it also fails if the second recovery does
  grep -q 'recovery ended before configured recovery target' /tmp/server.log && recover || fail 'The server did not start.'
  # It also takes a damaged record for the end. The last record may be incomplete, and that of a large commit has megabytes.
  [ "$(psql -XAtc "SELECT '$offset' - pg_current_wal_lsn() < 4194304")" = t ] || fail 'The log is damaged.'
fi
rm -rf "$log"
kill -INT $!
wait $!
