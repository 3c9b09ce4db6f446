#!/bin/bash
set -eo pipefail
[[ $1 != -* && $1 != *.conf ]] || set -- valkey-server "$@"
[[ $1 == valkey-server && $EUID == 0 ]] || exec "$@"
find . ! -user valkey -exec chown valkey {} +
# The official build has protected mode off by default.
exec gosu valkey "$@" --protected-mode no
