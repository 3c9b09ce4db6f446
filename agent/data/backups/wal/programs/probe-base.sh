# shellcheck shell=sh
# Prints the real path of the data directory, and on a second line what rules out an online backup. Arguments: SLOT VOLUME-PATH
volume=$2
. ./session.sh
(cd "$PGDATA" && pwd -P)
[ ! -L "$PGDATA/pg_wal" ] || exec echo layout
exec "$@" --no-align --tuples-only --set volume="$volume" <./probe-base.sql
