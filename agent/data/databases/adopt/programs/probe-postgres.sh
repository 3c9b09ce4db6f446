# shellcheck shell=bash
# Probes PostgreSQL. See probe.sh.
. ./probe.sh
user=$(setting POSTGRES_USER) password=$(setting POSTGRES_PASSWORD)
: "${user:=postgres}" "${database:=$(setting POSTGRES_DB)}" "${database:=$user}"
query() { psql --no-psqlrc --no-password -At --port 5432 --username "$user" --dbname "$database" "$@"; }
# Connections to 127.0.0.1 need no password, so they would not prove it.
version=$(PGPASSWORD=$password query --host "$(uname -n)" --command 'SHOW server_version')
directory=$(PGPASSWORD='' query --command 'SHOW data_directory')
report "$@"
