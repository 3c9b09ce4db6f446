# shellcheck shell=bash
# Installs the Debian packages that a cluster needs.

# apt is not allowed to start a Docker engine on this machine. A running engine is not affected.
cluster_requirements() {
  local program package missing=()
  while read -r program package; do
    type -P "$program" >/dev/null || missing+=("$package")
  done <<'PROGRAMS'
dockerd docker.io
/usr/bin/docker docker.io
tini tini
ip iproute2
ping iputils-ping
iptables iptables
curl curl
jq jq
socat socat
docker-registry docker-registry
skopeo skopeo
PROGRAMS
  ((${#missing[@]} == 0)) || packages_install "${missing[@]}"
  mkdir -p /etc/docker
}

packages_install() { # PACKAGE...
  local policy=/usr/sbin/policy-rc.d output
  note "installing $*"
  if [[ -e $policy ]]; then policy=; else install -m 755 <(printf '#!/bin/sh\nexit 101\n') "$policy"; fi
  if ! output=$(DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
    -o DPkg::Lock::Timeout=120 "$@" 2>&1); then
    printf '%s\n' "$output" >&2
    die "apt-get cannot install $*" 'apt-get update, or install them yourself'
  fi
  if [[ $policy ]]; then rm "$policy"; fi
}
