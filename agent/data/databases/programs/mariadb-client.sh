# shellcheck shell=bash
# Signs the clients in as root, and defines `load_into`, which loads the dump on its input.
export MYSQL_PWD="$MARIADB_ROOT_PASSWORD"
load_into() { # DATABASE
  mariadb --user root --binary-mode --comments --max-allowed-packet=1G --database "$1" >/dev/null
}
