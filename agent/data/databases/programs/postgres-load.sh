# shellcheck shell=bash
# Loads the output of postgres-dump.sh into a new server, and lists its databases. Arguments: USER
. ./postgres-client.sh
query <./postgres-drop-databases.sql
# The user exists, and keeps the password of its secret. The range ends before the first table's data.
LC_ALL=C sed -E "1,/^.connect /{/^(CREATE ROLE \"?$1\"?;|ALTER ROLE \"?$1\"? WITH )/d;}" | query --dbname postgres >/dev/null
. ./postgres-report.sh
