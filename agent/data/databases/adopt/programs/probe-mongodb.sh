# shellcheck shell=bash
# Probes MongoDB. See probe.sh.
. ./probe.sh
. ../../programs/mongodb-client.sh
user=$(setting MONGO_INITDB_ROOT_USERNAME) password=$(setting MONGO_INITDB_ROOT_PASSWORD)
[ "$user" ] || fail 'The server has no login. Create a root user, and put it in MONGO_INITDB_ROOT_USERNAME and MONGO_INITDB_ROOT_PASSWORD.'
: "${database:=$(setting MONGO_INITDB_DATABASE)}" "${database:=test}"
MONGO_INITDB_ROOT_USERNAME=$user MONGO_INITDB_ROOT_PASSWORD=$password
as_root mongodump --db admin --collection none >/dev/null
version=$(mongod --version | sed -n 's/^db version v//p') directory=/data/db
report "$@"
