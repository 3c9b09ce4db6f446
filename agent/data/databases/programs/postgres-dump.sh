# shellcheck shell=bash
# Prints all databases and roles of the server as SQL.
. ./postgres-session.sh
PGOPTIONS=$session_options exec pg_dumpall --username "$POSTGRES_USER"
