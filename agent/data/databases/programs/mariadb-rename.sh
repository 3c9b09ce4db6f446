# shellcheck shell=bash
# Puts the database FROM in the place of the empty database TO. Arguments: USER TO FROM
# MariaDB has no statement that renames a database, so this copies it.
. ./mariadb-client.sh
run() { mariadb --user root --batch --skip-column-names --database "$1" --execute "$2"; }
run "$2" "ALTER DATABASE COLLATE $(run "$3" 'SELECT @@collation_database')"
mariadb-dump --user root --routines --events --hex-blob --max-allowed-packet=1G -- "$3" | load_into "$2"
run "$2" "DROP DATABASE \`${3//\`/\`\`}\`"
