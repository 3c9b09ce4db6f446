# shellcheck shell=sh
# Stores the RDB file on its input as the data of the next server. $0 is `redis` or `valkey`.
. ./skip-empty-auth.sh
# An RDB file is a valid append-only file. The next server loads it, so the temporary one must stop writing first.
[ "$("$0-cli" config set appendonly no save '')" = OK ]
# shellcheck disable=SC2164 # the shell runs with -e
cd /data
rm -rf appendonlydir dump.rdb
mkdir appendonlydir
cat >dump.rdb
report=$("$0-check-rdb" dump.rdb) || { echo "$report" >&2; exit 1; }
# The client may append a marker, which an append-only file must not have.
truncate -s "$(echo "$report" | sed -n 's/^.offset \([0-9]*\).* RDB looks OK.*/\1/p')" dump.rdb
ln dump.rdb appendonlydir/appendonly.aof.1.base.rdb
echo 'file appendonly.aof.1.base.rdb seq 1 type b' >appendonlydir/appendonly.aof.manifest
chown -R "$(stat -c %u:%g .)" appendonlydir
sync appendonlydir/* appendonlydir .
