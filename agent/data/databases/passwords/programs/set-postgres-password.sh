# shellcheck shell=bash
# Sets the password of a PostgreSQL user. Arguments: USER SUPERVISOR-PATH DROP-HA-LOGIN-SQL
. ./read-passwords.sh
. ../../programs/postgres-session.sh
# The commit does not wait for a standby, because a new primary gets the password again.
export PGOPTIONS="$session_options -c synchronous_commit=local -c log_statement=none -c lock_timeout=10s"
IFS= read -r line <<<"$NEW"
# psql sends only a hash.
printf '%s\n' "$line" "$line" | psql --no-psqlrc --no-password --username "$1" --dbname postgres --command '\password'
# A single server has no supervisor. It loses Patroni's superuser, which a fork, a restore or an import brings along with the data.
[ -e "$2" ] || psql --no-psqlrc --no-password --username "$1" --dbname postgres --command "$3"
