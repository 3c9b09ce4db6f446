# shellcheck shell=bash
# Finds the data directory in a volume, and runs replay.sh as its owner. $0 is the text of replay.sh. Arguments: SLOT VOLUME-PATH
[ -e "$PGDATA/global/pg_control" ] || PGDATA=$(find "$2" -maxdepth 5 -path '*/global/pg_control' | head -n 1)
export PGDATA=${PGDATA%/global/pg_control} LC_ALL=C
[ "$EUID" = 0 ] || exec bash -ec "$0" bash "$1"
exec "$(command -v gosu || command -v su-exec)" "$(stat -c %u:%g "$PGDATA/PG_VERSION")" bash -ec "$0" bash "$1"
