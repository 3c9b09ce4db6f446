# shellcheck shell=bash
# Runs the output of dump-table.sh and then load-table.sql, in one transaction. See session.sh.
. ./session.sh
exec "${psql[@]}" --output /dev/null --command BEGIN --file - --file /dev/fd/3 3<./load-table.sql
