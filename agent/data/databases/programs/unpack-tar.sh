# shellcheck shell=sh
# Reads a tar file, and prints the one dump in it. A directory of pg_dump becomes SQL.
# pg_restore reads the files of a directory in its own order, so they are stored in the temporary container first.
# shellcheck disable=SC2164 # the shell runs with -e
cd "$(mktemp -d)"
trap 'rm -rf "$PWD"' EXIT
tar -xof -
cat >/dev/null
toc=$(find . -name toc.dat)
file=${toc:-$(find . -type f ! -name '._*')}
[ -f "$file" ] || { echo 'The directory or tar file must contain one dump: a single file, or what pg_dump --format=directory writes.' >&2; exit 1; }
if [ "$toc" ]; then pg_restore --create --file - "${toc%/*}"; else cat "$file"; fi
