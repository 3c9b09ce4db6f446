# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add nodejs npm yarnpkg
ln -s /usr/bin/yarnpkg usr/local/bin/yarn
official_user node 1000 home/node home/node
CONFIG='{"Cmd": ["node"], "Env": ["npm_config_offline=true"]}'
