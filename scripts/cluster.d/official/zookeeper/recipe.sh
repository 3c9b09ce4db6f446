# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add zookeeper
ln -s /usr/lib/jvm/default-java/bin/java usr/local/bin
official_user zookeeper 1000 data datalog logs conf
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "ExposedPorts": {"2181/tcp": {}, "2888/tcp": {}, "3888/tcp": {}},
  "Volumes": {"/data": {}, "/datalog": {}, "/logs": {}}}'
