# shellcheck shell=bash
# Loads an archive into a new server. Arguments: USER DATABASE [MONGORESTORE-OPTION...]
. ./mongodb-client.sh
shift 2
as_root mongorestore --stopOnError "$@"
