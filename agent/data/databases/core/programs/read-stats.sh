# shellcheck shell=sh
# Prints the statistics of a PostgreSQL server. Arguments: USER
. ../../programs/postgres-session.sh
# The search path keeps the superuser from calling the functions of other users.
export PGOPTIONS="$session_options -c statement_timeout=4s -c search_path=pg_catalog"
exec psql --no-psqlrc --no-password --username "$1" --dbname postgres -At -F ' ' --set ON_ERROR_STOP=1 <./read-stats.sql
