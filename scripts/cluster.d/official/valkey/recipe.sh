# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
conda_add_all '^valkey-' valkey-server=9
official_user valkey 999 data
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["valkey-server"], "WorkingDir": "/data", "ExposedPorts": {"6379/tcp": {}}}'
