# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
conda_add traefik traefik
CONFIG='{"Entrypoint": ["traefik"], "ExposedPorts": {"80/tcp": {}}}'
