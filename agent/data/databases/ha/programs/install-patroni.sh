# shellcheck shell=sh
# Adds Patroni and etcd to the image of a database. It runs as root in the image's build.
set -e
export DEBIAN_FRONTEND=noninteractive
# These packages decide how text is sorted, and so whether the indexes stay valid.
# shellcheck disable=SC2046 # one word per package
apt-mark hold $(dpkg --get-selections | cut -f 1 | grep -E '^(libc6|libc-bin|locales|libicu|postgresql)')
apt-get update
apt-get install --yes --no-install-recommends --no-remove patroni python3-etcd python3-psycopg2 etcd-server
rm -rf /var/lib/apt/lists/*
dpkg --compare-versions "$(dpkg-query --show patroni | cut -f 2)" ge 3 ||
  { echo 'High availability needs Patroni 3. Use an image of Debian 12 or later.'; exit 1; }
dpkg --compare-versions "$(dpkg-query --show etcd-server | cut -f 2)" ge 3.4 ||
  { echo 'High availability needs etcd 3.4. Use an image of Debian 12 or later.'; exit 1; }
