# shellcheck shell=bash
# Defines `query`, which runs the SQL on its input as the user $1.
. ./postgres-session.sh
export PGUSER=$1 PGDATABASE=template1
export PGOPTIONS="$session_options"
query() { psql --no-psqlrc --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "$@"; }
