# shellcheck shell=sh
# Probes Redis or Valkey. See probe.sh. Its input is the server's arguments, as a line for the shell.
. ./probe.sh
eval "set -- $(cat)"
user=default password=

# A configuration file becomes the first option.
case ${1:--} in -*) ;; *)
  file=$1; shift; set -- --include "$file" "$@"
  password=$(sed -nE 's/^ *requirepass +"?([^" ]*).*/\1/p' "$file" | tail -n 1) ;;
esac

# Only the options that Shoal does not set itself are kept.
previous=
for word; do
  shift
  case $previous,$word in
    *,--requirepass | *,--appendonly | --appendonly,*) ;;
    --requirepass,*) password=$word ;;
    *) set -- "$@" "$word" ;;
  esac
  previous=$word
done

export REDISCLI_AUTH="$password"
. ../../programs/skip-empty-auth.sh
config() { "$engine-cli" --raw config get "$1" | sed -n 2p; }
directory=$(config dir) version=$("$engine-server" --version | sed 's/.* v=//')
[ "$directory" ] || fail 'The server refuses the command CONFIG, or the password of its option requirepass.'
[ "$(config appenddirname)/$(config appendfilename)" = appendonlydir/appendonly.aof ] ||
  fail 'The server needs version 7 or later, and the default appenddirname and appendfilename.'
: "${database:=0}"
report "$@"
