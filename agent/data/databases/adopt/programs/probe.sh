# shellcheck shell=sh disable=SC2034,SC2154 # each probe sets and reads its own part of these variables
# The start of each probe. A probe finds the login of a running server, proves that it works, and ends with `report`.
# Arguments: DATABASE ENGINE. If DATABASE is empty, the probe chooses one.
fail() { echo "$1" >&2; exit 1; }

# Prints the first of some variables that is set, or the file in its _FILE variable, as the entry points of the official images do.
setting() { # NAME...
  for name; do
    value=$(printenv "$name") && [ "$value" ] && printf %s "$value" && return
    file=$(printenv "${name}_FILE") && cat "$file" && return
  done
  return 0
}

# Prints the result for `parseProbe`.
report() { # SERVER-OPTION...
  printf '%s\0' "$version" "$directory" "$user" "$database" "$password" "$root" "$@"
}

command -v docker-entrypoint.sh >/dev/null || fail 'The image does not have the entry point of the official one.'
unset PGHOST PGPORT MYSQL_HOST MYSQL_TCP_PORT
database=$1 engine=$2 root=
shift 2
