# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
conda_add_all '^(postgres|psql|initdb|createdb|pg_.*)$' postgresql=18
official_user postgres 999 var/lib/postgresql
chmod 1777 var/lib/postgresql
mkdir docker-entrypoint-initdb.d
echo "listen_addresses = '*'" >>opt/conda/share/postgresql.conf.sample
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "StopSignal": "SIGINT", "ExposedPorts": {"5432/tcp": {}},
  "Env": ["PGDATA=/var/lib/postgresql/18/docker"], "Volumes": {"/var/lib/postgresql": {}}}'
