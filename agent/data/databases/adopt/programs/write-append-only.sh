# shellcheck shell=sh
# Makes a running server write its append-only file. A server that starts with `appendonly yes` ignores an RDB file, and would be empty.
. ./persistence.sh
before=$(config appendonly)
# A server without persistence also gets an RDB file, because that is all it reads after an undo.
if [ "$before,$(config save)" = no, ]; then
  if [ -e "$rdb" ]; then rm -f "$marker"; else : >"$marker"; fi
  "$cli" config set save "$only_at_stop" >/dev/null
fi
"$cli" config set appendonly yes >/dev/null
while state=$("$cli" info persistence) && echo "$state" | grep -qE '^aof_rewrite_(in_progress|scheduled):1'; do
  echo "$state" | grep -q ^aof_last_bgrewrite_status:ok || break
  sleep 0.2
done
[ "$(echo "$state" | grep -cE '^aof_(enabled:1|last_bgrewrite_status:ok)')" = 2 ] && exit
"$cli" config set appendonly "$before" >/dev/null
echo 'The server could not write its append-only file.' >&2
exit 1
