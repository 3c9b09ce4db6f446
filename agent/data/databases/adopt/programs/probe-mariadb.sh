# shellcheck shell=bash
# Probes MariaDB. See probe.sh.
. ./probe.sh
root=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)
user=$(setting MARIADB_USER MYSQL_USER) password=$(setting MARIADB_PASSWORD MYSQL_PASSWORD)
[ "$user" ] && [ "$user" != root ] || user=root password=$root
[ "$password" ] || fail 'The user has no password. Give it one, and put that in MARIADB_PASSWORD or MARIADB_ROOT_PASSWORD.'
query() { MYSQL_PWD=$root mariadb --user root --batch --skip-column-names --execute "$1"; }
version=$(query 'SELECT @@version') || fail 'MARIADB_ROOT_PASSWORD must have the password of root. A random one is in the log of the first start.'
directory=$(query 'SELECT @@datadir')
: "${database:=$(setting MARIADB_DATABASE MYSQL_DATABASE)}"
: "${database:=$(query "SHOW DATABASES WHERE \`Database\` NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')" | sed -n 1p)}"
MYSQL_PWD=$password mariadb --host "$(uname -n)" --port 3306 --user "$user" --database "$database" --execute 'DO 1'
report "$@"
