# shellcheck shell=sh disable=SC2034 # the including programs read these variables
# The start of the programs that change how Redis or Valkey saves its data. Their input is the password. Arguments: ENGINE
cli=$1-cli
# A save point that is never reached. With any save point, a server writes its RDB file when it stops.
only_at_stop='2000000000 1'
# shellcheck disable=SC2155 # an input that cannot be read counts as no password
export REDISCLI_AUTH="$(cat)"
. ../../programs/skip-empty-auth.sh
config() { "$cli" --raw config get "$1" | sed -n 2p; }
rdb=$(config dir)/$(config dbfilename)
# This file says that the RDB file exists only so that the adoption can be undone.
marker=$rdb.shoal-temporary
