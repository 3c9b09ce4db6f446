# shellcheck shell=sh
# Replaces the arguments with the command of psql, which gets the variable :slot. Arguments: SLOT
. ../../../databases/programs/postgres-session.sh
export PGUSER="${POSTGRES_USER:-postgres}" PGDATABASE=postgres PGAPPNAME="$1"
export PGOPTIONS="$session_options -c search_path=pg_catalog -c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off -c statement_timeout=0"
set -- psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 --set slot="$1"
