# shellcheck shell=bash
# Loads a dump into a new server, and lists its databases. Arguments: USER DATABASE
. ./mariadb-client.sh
# A binary string can be compared with a column of any collation.
set_user="SET @user = _binary'$1'"
save_accounts() {
  mariadb --user root --batch --raw --skip-column-names --init-command="$set_user" <./mariadb-save-accounts.sql
}

# A dump may change any account, so those that Shoal and the links use are put back afterwards.
accounts=$(save_accounts)
mariadb --user root --execute 'SET GLOBAL max_allowed_packet = 1073741824, event_scheduler = OFF'
# A view needs the rights of its definer, but a dump has the grants at its end.
# shellcheck disable=SC2016 # the backticks are SQL
rights='SELECT, EXECUTE ON `_%`.*'
mariadb --user root --execute "GRANT $rights TO '$1'"
load_into "$2"
mariadb --user root --execute "REVOKE $rights FROM '$1'"
printf '%s\n' "SET @hash = '$.authentication_string';" "$accounts" "FLUSH PRIVILEGES; GRANT ALL ON \`$2\`.* TO '$1';" |
  mariadb --user root
mariadb --user root --batch --skip-column-names --default-character-set=utf8mb4 --init-command="$set_user" \
  information_schema <./mariadb-report.sql
