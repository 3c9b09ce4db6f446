# shellcheck shell=sh
# shellcheck disable=SC2154 # variables are shared with install.sh
# Part of install.sh: root's login to the built-in registry.

# Always uses root's configuration, because sudo can keep another user's HOME.
root_docker() { docker --config ~root/.docker -H "unix://$(engine_socket)" "$@"; }

registry_address() { setting SHOAL_REGISTRY_LISTEN 127.0.0.1:5000; }

registry_login() {
  registry=$(registry_address)
  if [ "$registry" = off ] || [ ! -e "$STATE/admin.token" ] || skips_start || agent_not_ready; then return 0; fi
  # Without a user name, Docker only checks the stored login.
  if root_docker login "$registry" </dev/null >/dev/null 2>&1; then return 0; fi
  change "log root in to the registry at $registry" || return 0
  root_docker login --username root --password-stdin "$registry" <"$STATE/admin.token" >/dev/null 2>&1 ||
    note "warning: the login failed. Before you push, run: docker login -u root --password-stdin $registry <$STATE/admin.token"
}

registry_logout() {
  registry=$(registry_address)
  if [ -e "$STATE" ] && grep -qsF "\"$registry\"" ~root/.docker/config.json && change "log root out of $registry"; then
    root_docker logout "$registry" >/dev/null 2>&1 || :
  fi
}
