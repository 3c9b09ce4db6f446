# shellcheck shell=sh
# Makes a single server writable if its data is that of a standby, and removes Patroni's login. Arguments: DROP-HA-LOGIN-SQL
. ./query.sh
query -c 'SELECT pg_promote(true, 600) WHERE pg_is_in_recovery()' -c "$1"
