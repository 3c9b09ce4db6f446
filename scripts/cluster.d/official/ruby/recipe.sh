# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Test hosts reach no gem server. Bundler finds Debian's gems installed.
debian_add ruby ruby-bundler ruby-railties ruby-sprockets-rails puma rake tzdata
CONFIG='{"Cmd": ["irb"], "Env": ["GEM_HOME=/usr/local/bundle", "BUNDLE_APP_CONFIG=/usr/local/bundle"]}'
