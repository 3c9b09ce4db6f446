# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Neither Debian nor conda-forge has mongosh, so the entry point and the tests use Python's driver.
debian_add python3-pymongo
conda_add_all '^mongo(d|dump|restore)$' mongodb=8.0 mongo-tools
rm -f opt/conda/bin/{mongos,bsondump,mongo{export,import,files,stat,top}}
official_user mongodb 999 data/db data/configdb
CONFIG='{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["mongod"], "ExposedPorts": {"27017/tcp": {}},
  "Volumes": {"/data/db": {}, "/data/configdb": {}}}'
