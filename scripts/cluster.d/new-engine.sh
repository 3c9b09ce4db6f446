# shellcheck shell=bash
# The engine of hosts that are made with SHOAL_CLUSTER_ENGINE=new: Docker and containerd of Debian testing, with
# containerd's image store. They are unpacked into the cache, not installed: this machine keeps its own.

readonly NEW_ENGINE=$CACHE/new-engine

new_engine_fetch() {
  local work=$CACHE/new-engine.work package
  [[ ! -d $NEW_ENGINE ]] || return 0
  (
    lock_made "$CACHE"
    [[ ! -d $NEW_ENGINE ]] || exit 0
    note 'fetching the Docker engine of Debian testing'
    rm -rf "$work"
    mkdir -p "$work/lists/partial"
    (cd "$work" && new_engine_download) ||
      die 'cannot download docker.io and containerd of Debian testing' 'apt-get update; apt-get install debian-archive-keyring'
    for package in "$work"/*.deb; do dpkg-deb --extract "$package" "$work/root"; done
    "$work/root/usr/sbin/dockerd" --version >&2 ||
      die 'the engine of Debian testing does not run on this machine' 'use a machine with a later Debian'
    mv "$work/root" "$NEW_ENGINE"
    rm -rf "$work"
  )
}

# Into the working directory, from this machine's mirror and checked by its keys, with lists of packages of their own.
new_engine_download() {
  local mirrors apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o APT::Sandbox::User=root -o Acquire::Languages=none)
  # shellcheck disable=SC2016 # a field of apt, not a command
  mapfile -t mirrors < <(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Created-By: Packages')
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirrors[0]-} testing main" >sources.list
  "${apt[@]}" update && "${apt[@]}" download docker.io containerd
}
