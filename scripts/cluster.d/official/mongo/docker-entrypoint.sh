#!/bin/bash
set -eo pipefail
[[ $1 != -* ]] || set -- mongod "$@"
[[ $1 == mongod ]] || exec "$@"
if ((EUID == 0)); then
  find /data/db /data/configdb ! -user mongodb -exec chown mongodb {} +
  exec gosu mongodb "$0" "$@"
fi
[[ $MONGO_INITDB_ROOT_USERNAME ]] || exec "$@" --bind_ip_all

if [[ ! -e /data/db/WiredTiger ]]; then
  "$@" --bind_ip 127.0.0.1 &
  python3 - <<'USER'
import os, pymongo
name, password = (os.environ['MONGO_INITDB_ROOT_' + key] for key in ('USERNAME', 'PASSWORD'))
pymongo.MongoClient('127.0.0.1').admin.command('createUser', name, pwd=password, roles=['root'])
USER
  kill $!
  wait $!
fi
exec "$@" --auth --bind_ip_all
