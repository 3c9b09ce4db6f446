# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Otherwise apt would try to download the version of this machine's Node.js, which may not be Debian's.
echo 'Dir::State::status "/dev/null";' >../apt.conf
APT_CONFIG=${PWD%/*}/apt.conf debian_add nodejs npm yarnpkg
install "$RECIPE/npm" usr/local/bin
official_user node 1000 home/node home/node
CONFIG='{"Cmd": ["node"], "Env": ["npm_config_offline=true"]}'
