# shellcheck shell=bash
# Defines `as_root`, which runs a tool on an archive. The password is in a pipe, because any local user can read arguments.
as_root() { # TOOL OPTION...
  "$@" --archive --username "$MONGO_INITDB_ROOT_USERNAME" --authenticationDatabase admin \
    --config <(printf "password: '%s'\n" "${MONGO_INITDB_ROOT_PASSWORD//\'/\'\'}")
}
