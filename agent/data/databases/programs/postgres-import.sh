# shellcheck shell=bash
# Loads a user's dump into a new server, and lists its databases. Arguments: USER DATABASE
. ./postgres-client.sh
query <./postgres-drop-databases.sql
[ "$2" = postgres ] || createdb "$2"
query --dbname "$2" --output /dev/null
. ./postgres-report.sh
