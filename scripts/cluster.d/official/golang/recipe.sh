# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
debian_add golang-go ca-certificates
rm -rf usr/share/go-*/{test,api}
cat usr/share/ca-certificates/mozilla/* >etc/ssl/certs/ca-certificates.crt
install -d -m 1777 go
# Unlike the official image, this one has no C compiler.
CONFIG='{"Cmd": ["bash"], "WorkingDir": "/go", "Env": ["GOPATH=/go", "CGO_ENABLED=0"]}'
