# shellcheck shell=bash
# Prints all databases of the server as an archive.
. ./mongodb-client.sh
as_root mongodump
