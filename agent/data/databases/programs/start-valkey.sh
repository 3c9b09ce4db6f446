# shellcheck shell=sh
# The command of a Valkey database. Its arguments go to the server. Keep start-redis.sh the same.
# An adoption adds a line after `<<END` (adopt/core/plan-adoption.ts).
: "${REDISCLI_AUTH?}"
# Every byte of the password is escaped, because the settings interpret quotes and backslashes. An empty one turns the login off.
escaped=$(printf %s "$REDISCLI_AUTH" | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
# The server reads its settings from stdin, because any local user can read the arguments of a process.
exec docker-entrypoint.sh valkey-server - "$@" <<END
requirepass "${REDISCLI_AUTH:+${escaped:?}}"
appendonly yes
repl-diskless-sync no
END
