# shellcheck shell=sh
# The program of a restic container. Its arguments are restic's. The agent listens on the sockets in /work.
set -u
# Apps get the disk first.
ionice --ignore --class best-effort --classdata 7 --pid $$
# shellcheck disable=SC2163 # each line is NAME=VALUE
while IFS= read -r line; do export "$line"; done </work/env
sparse='' program=restic
# The restic of a release comes with its own loader and C library.
[ ! -d /restic ] || program='/restic/ld.so --library-path /restic /restic/restic'
cd /tmp && mkfifo stdin stdout stderr || exit 1
if [ "$1" = restore ] && $program help restore | grep -q -e --sparse; then sparse=yes; set -- "$@" --sparse; fi
# With --parent, restic skips the files whose inode, ctime, mtime and size are as in that snapshot. But a file can change after restic
# has read it and keep all four: within one tick of the clock, or through mmap while the page is dirty. So the parent's run first makes
# all pages clean, after which every write sets a ctime. The second run gives the files with such a ctime a new one, by setting their atime.
[ -z "${IS_PREPARATION:-}" ] || sync -f "$VOLUME" || exit 1
[ -z "${CHANGED_SINCE:-}" ] || find "$VOLUME" -type f -newerct "@$CHANGED_SINCE" -exec touch -a -c -h {} + || set -- "$@" --force
# restic 0.14 cannot connect to a Unix socket.
if [ -S /work/rest ]; then
  socat -b 262144 TCP4-LISTEN:8000,bind=127.0.0.1,fork,nodelay UNIX-CONNECT:/work/rest &
  socat -u /dev/null TCP4:127.0.0.1:8000,retry=1000,interval=0.01 || exit 1
fi
socat -u -b 262144 UNIX-CONNECT:/work/stdin - >stdin &
socat -u -b 262144 - UNIX-CONNECT:/work/stdout <stdout & out=$!
socat -u - UNIX-CONNECT:/work/stderr <stderr & err=$!
(trap '' PIPE; exec $program "$@" <stdin >stdout 2>stderr) & restic=$!
# When the agent closes `alive`, or dies, restic is interrupted, and removes its lock.
{ socat -u UNIX-CONNECT:/work/alive -; kill -INT $restic; sleep 10; kill -KILL -1; } &
wait $restic; status=$?
wait $out $err
# That new ctime must differ from the one in this snapshot, even if the file system stores whole seconds.
[ -z "${IS_PREPARATION:-}" ] || sleep 1
[ "$1:$status" = restore:0 ] || exit $status
# Before 0.15, restic cannot restore holes. They are made afterwards, except in programs, which could lose their capabilities.
[ -n "$sparse" ] || find "$VOLUME" -type f -size +64k ! -perm /111 -exec sh -c '
  for file; do touch -r "$file" /tmp/times && fallocate --dig-holes "$file"; touch -r /tmp/times "$file"; done' - {} +
sync -f "$VOLUME"
