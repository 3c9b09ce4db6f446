# shellcheck shell=bash
# Prints the SQL that load-table.sh reads. With KEPT, it has only the rows, and otherwise the table's definition too. See session.sh.
. ./session.sh
readarray -d '' partitions < <("${psql[@]}" -0 <<<"SELECT '--table=' || relid::text FROM pg_partition_tree(:'table')")
definition() {
  [ -n "$kept" ] || pg_dump --section "$1" --table "$table" "${partitions[@]}" | sed '1,/^SET row_security/{/^SET .*_timeout = 0;$/d;}'
}
definition pre-data
# The rows do not come from pg_dump, which would move sequences backwards.
"${psql[@]}" <./dump-rows.sql
echo '\.'
definition post-data
"${psql[@]}" <./dump-end.sql
