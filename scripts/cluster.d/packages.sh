# shellcheck shell=bash
# Installs Debian packages for scripts/cluster, test, try and vm, which need their programs but none of their services.
#
# - No service of a new package starts, now or at the next boot, and no running service is restarted.
# - No package is removed. This machine's own nginx and Docker are not upgraded, and that nginx loads no new module.

# Prints the packages that are missing. Each line of standard input is a program or an absolute path, and its package.
packages_missing() {
  local program package
  while read -r program package; do
    [[ -e $program && $program == /* ]] || type -P "$program" >/dev/null || echo "$package"
  done | sort -u
}

packages_update_lists() {
  # One broken source of a third party must not stop us. If Debian's lists are missing, the next step says so.
  apt-get update -q >&2 || true
}

# Prints every package that installing these would add.
packages_plan() { # PACKAGE...
  local wanted=("$@") output removed upgraded
  # Since Debian 13, the docker command is a separate package.
  if [[ " $* " == *' docker.io '* ]] && packages_is_offered docker-cli; then wanted+=(docker-cli); fi
  output=$(LC_ALL=C apt-get install --simulate --no-install-recommends --no-upgrade "${wanted[@]}" 2>&1) ||
    die "apt-get cannot install $*:"$'\n'"$(tail -n 8 <<<"$output")" "check that this machine reaches Debian's mirrors, or install them yourself"
  removed=$(awk '$1 == "Remv" { print $2 }' <<<"$output" | xargs)
  [[ -z $removed ]] || die "installing $* would remove $removed" 'use another machine, or remove that yourself'
  # An upgrade has the installed version in brackets.
  upgraded=$(awk '$1 == "Inst" && $2 ~ /^(nginx|docker|containerd)/ && $3 ~ /^\[/ { print $2 }' <<<"$output" | xargs)
  [[ -z $upgraded ]] || die "installing $* would upgrade $upgraded" "upgrade that yourself, with: apt-get install $upgraded"
  awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }' <<<"$output" | sort -u
}

packages_is_offered() { [[ $(LC_ALL=C apt-cache policy "$1") == *'Candidate: '[0-9]* ]]; } # PACKAGE

packages_install() { # PACKAGE...
  local planned output
  packages_update_lists 2>/dev/null
  planned=$(packages_plan "$@") || exit
  [[ $planned ]] || return 0
  note "installing ${planned//$'\n'/ }"
  # shellcheck disable=SC2086 # one word per package
  output=$(packages_install_planned $planned 2>&1) ||
    die "apt-get cannot install $*:"$'\n'"$(tail -n 20 <<<"$output")" 'fix the error above, then run the same command again'
}

# Installs the result of packages_plan, and logs to standard error.
packages_install_planned() ( # PACKAGE...
  local helpers=$PARTS/no-services:/usr/sbin:/usr/bin:/sbin:/bin enabled=/etc/nginx/modules-enabled before link status=0
  local install=(apt-get install --yes -q --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 -o "DPkg::Path=$helpers")
  # On Ubuntu, needrestart would restart services after apt.
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  "${install[@]}" --download-only "$@" </dev/null >&2 || exit
  # Ctrl-C waits for dpkg. Otherwise the user's next apt would finish the installation, and start the services.
  trap '' INT HUP
  before=$(ls "$enabled" 2>/dev/null || true)
  setsid --wait "${install[@]}" "$@" </dev/null >&2 || status=$?
  for link in "$enabled"/*; do
    [[ $'\n'$before$'\n' == *$'\n'${link##*/}$'\n'* ]] || rm -f "$link"
  done
  exit "$status"
)

# Finishes an installation that a power cut has interrupted.
packages_repair() {
  [[ -z $(dpkg --audit) ]] || DEBIAN_FRONTEND=noninteractive PATH=$PARTS/no-services:$PATH dpkg --configure --pending </dev/null >&2
}
