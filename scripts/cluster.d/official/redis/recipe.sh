# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add redis-server redis-sentinel
rm -rf etc/redis
official_user redis 999 data
# The official build has protected mode off by default. The option must follow the configuration file.
install /dev/stdin usr/local/bin/redis-server <<'SERVER'
#!/bin/bash
if [[ $* =~ --(protected-mode|version|help|sentinel) ]] || grep -qs ^protected-mode -- "$1" </dev/null; then exec /usr/bin/redis-server "$@"; fi
exec /usr/bin/redis-server "$@" --protected-mode no
SERVER
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["redis-server"], "WorkingDir": "/data", "ExposedPorts": {"6379/tcp": {}},
  "Volumes": {"/data": {}}}'
