# shellcheck shell=bash
# Prints all databases and accounts of the server as SQL. The last line marks the dump as complete.
export MYSQL_PWD="$MARIADB_ROOT_PASSWORD"
names=$(mariadb --user root --batch --raw --skip-column-names --execute "SHOW DATABASES WHERE \`Database\`
  NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')")
readarray -t databases <<<"$names"
mariadb-dump --user root --single-transaction --routines --events --hex-blob --max-allowed-packet=1G --skip-dump-date \
  --databases -- "${databases[@]}" | LC_ALL=C sed '${/^-- Dump completed/d;}'
# The image's own accounts keep their passwords.
mariadb-dump --user root --system=users --insert-ignore --skip-comments | sed -E "
  /[\`'](root|healthcheck|mysql|mariadb[.]sys)[\`']@/d
  /\`${MARIADB_USER:-root}\`@/s/ IDENTIFIED BY PASSWORD '[^']*'//"
echo '-- Dump completed'
