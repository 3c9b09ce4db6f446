# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_extract nats-server
mv usr/sbin/nats-server .
CONFIG='{"Entrypoint": ["/nats-server"], "ExposedPorts": {"4222/tcp": {}, "6222/tcp": {}, "8222/tcp": {}}}'
