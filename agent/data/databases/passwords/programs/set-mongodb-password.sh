# shellcheck shell=bash
# Sets the password of a MongoDB user. It tries each known password to sign in. Arguments: USER
. ./read-passwords.sh
for old in "${passwords[@]}"; do
  LOGIN=$1 OLD=$old NEW=$NEW mongosh --quiet admin --eval '
    db.auth(process.env.LOGIN, process.env.OLD);
    db.changeUserPassword(process.env.LOGIN, process.env.NEW)' && exit
done
exit 1
