# shellcheck shell=sh
# Starts mongosh as root in the database $0. The arguments go to mongosh.
[ $# -gt 0 ] || set -- --shell
exec mongosh --quiet "$0" --eval 'void db.getSiblingDB("admin").auth(process.env.MONGO_INITDB_ROOT_USERNAME, process.env.MONGO_INITDB_ROOT_PASSWORD)' "$@"
