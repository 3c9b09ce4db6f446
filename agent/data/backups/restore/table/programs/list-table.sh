# shellcheck shell=bash
# Prints the schema and the name of each table, as JSON. See session.sh.
. ./session.sh
exec "${psql[@]}" <./list-table.sql
