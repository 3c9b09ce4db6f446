# shellcheck shell=sh
# Defines `query`, which runs psql as the superuser. The search path keeps it from calling the functions of other users.
. ../../programs/postgres-session.sh
query() {
  PGOPTIONS="$session_options -c search_path=pg_catalog" \
    psql -qAtX -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname postgres "$@"
}
