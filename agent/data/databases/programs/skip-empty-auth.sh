# shellcheck shell=sh
# The client of Redis or Valkey would send an empty password, which a server without one refuses.
[ "$REDISCLI_AUTH" ] || unset REDISCLI_AUTH
