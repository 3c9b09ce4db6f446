# shellcheck shell=sh
# Prints the server's data as an RDB file. $0 is `redis` or `valkey`.
. ./skip-empty-auth.sh
exec "$0-cli" --rdb -
