# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add postgresql patroni python3-etcd
for program in usr/lib/postgresql/*/bin/*; do ln -s "/$program" usr/local/bin/; done
official_user postgres 999 var/lib/postgresql var/lib/postgresql/data run/postgresql
echo 'jit = off' | tee -a usr/share/postgresql/*/postgresql.conf.sample >/dev/null
# Without bytecode files, each start would compile the imported modules again.
PYTHONHOME=$PWD/usr LD_LIBRARY_PATH=$(echo "$PWD"/lib/*-linux-gnu) \
  usr/bin/python3 -m compileall -fq --invalidation-mode unchecked-hash -s . -p / ./usr/lib/python3* >&2
CONFIG='{"Cmd": ["patroni", "/etc/patroni.yml"], "User": "postgres", "StopSignal": "SIGTERM",
  "ExposedPorts": {"5432/tcp": {}, "8008/tcp": {}}, "Volumes": {"/var/lib/postgresql/data": {}}}'
