# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add postgresql zstd
for program in usr/lib/postgresql/*/bin/*; do ln -s "/$program" usr/local/bin/; done
official_user postgres 999 var/lib/postgresql var/lib/postgresql/data run/postgresql
chmod 1777 var/lib/postgresql/data run/postgresql
mkdir docker-entrypoint-initdb.d
printf '%s\n' "listen_addresses = '*'" 'jit = off' | tee -a usr/share/postgresql/*/postgresql.conf.sample >/dev/null
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "StopSignal": "SIGINT", "ExposedPorts": {"5432/tcp": {}},
  "Env": ["PGDATA=/var/lib/postgresql/data"], "Volumes": {"/var/lib/postgresql/data": {}}}'
