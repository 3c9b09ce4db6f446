# shellcheck shell=bash
# Prints what the table's name refers to, as JSON. See session.sh.
. ./session.sh
exec "${psql[@]}" <./probe-table.sql
