# shellcheck shell=bash
# Puts the database FROM in the place of the empty database TO. Arguments: USER TO FROM
. ./postgres-client.sh
query --set to="$2" --set from="$3" <./postgres-rename.sql
