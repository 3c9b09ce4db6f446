# shellcheck shell=bash
# Sets the password of a MariaDB user and of root. It tries each known password to sign in. Arguments: USER
. ./read-passwords.sh
# The hash is that of `mysql_native_password`, so that neither a query log nor an error can quote the password.
sha() { sha1sum | cut -c 1-40; }
hash=$(printf %b "$(printf %s "$NEW" | sha | sed 's/../\\x&/g')" | sha | tr a-f A-F)
for old in "${passwords[@]}"; do
  MYSQL_PWD=$old mariadb --user root <<<"SET PASSWORD FOR '$1'@'%' = '*$hash'; SET PASSWORD = '*$hash';" && exit
done
exit 1
