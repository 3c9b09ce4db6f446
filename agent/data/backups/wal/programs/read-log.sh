# shellcheck shell=sh
# Limits the log that a slot can hold back to a quarter of the free disk, and then runs the queries on its input. Arguments: SLOT
. ./session.sh
segments=$(($(stat -f -c '%a * %S' "$PGDATA/pg_wal/") / 4 / 16777216))
"$@" --set segments="$segments" >/dev/null <./limit-slots.sql
exec "$@"
