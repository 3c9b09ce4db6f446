# shellcheck shell=bash
# Hosts from `up --systemd`: a minimal Debian 12 with its own root file system, systemd as pid 1, and no Shoal.

# Hosts have no route out, so the packages that install.sh needs are installed beforehand.
readonly SYSTEMD_PACKAGES='systemd systemd-sysv dbus procps sudo ca-certificates curl openssl docker.io iproute2 iputils-ping
  iptables nftables conntrack wireguard-tools wireguard-go nginx libnginx-mod-http-lua libnginx-mod-stream lua-cjson
  rsync restic bind9-dnsutils socat git openssh-client libatomic1'

# These units would change the kernel that hosts share with this machine, or need a console.
readonly SYSTEMD_MASKED='systemd-sysctl.service systemd-binfmt.service proc-sys-fs-binfmt_misc.automount
  proc-sys-fs-binfmt_misc.mount systemd-modules-load.service modprobe@.service systemd-remount-fs.service
  systemd-random-seed.service systemd-pstore.service getty.target getty@.service console-getty.service systemd-logind.service
  systemd-journald-audit.socket sys-kernel-debug.mount sys-kernel-tracing.mount sys-kernel-config.mount
  sys-fs-fuse-connections.mount dev-hugepages.mount apt-daily.timer apt-daily-upgrade.timer fstrim.timer e2scrub_all.timer
  e2scrub_reap.service'

host_has_systemd() { [[ -f $DATA/$1/systemd ]]; } # HOST

# The name includes a hash of the two lists, so a change to them builds a new root.
systemd_root() { echo "$CACHE/systemd-$(sha256sum <<<"$SYSTEMD_PACKAGES $SYSTEMD_MASKED" | cut -c 1-8)"; }

systemd_root_build() {
  local root unit work=$CACHE/work-systemd
  root=$(systemd_root)
  [[ ! -d $root ]] || return 0
  type -P mmdebstrap >/dev/null || packages_install mmdebstrap
  (
    create_and_lock "$work"
    [[ ! -d $root ]] || exit 0
    note 'building a Debian root with systemd'
    umask 022
    rm -rf "${work:?}"/*
    systemd_bootstrap "$work" &>"$work/log" || die "mmdebstrap failed:"$'\n'"$(tail -n 20 "$work/log")" 'apt-get update'
    for unit in $SYSTEMD_MASKED; do ln -sfn /dev/null "$work/root/etc/systemd/system/$unit"; done
    # install.sh also disables an nginx that it installs. Each host creates its own machine id.
    rm -f "$work"/root/{etc/systemd/system/multi-user.target.wants/nginx.service,var/lib/dbus/machine-id,etc/apt/apt.conf.d/99mmdebstrap}
    : >"$work/root/etc/machine-id"
    mv "$work/root" "$root"
  )
  rm -rf "$work"
}

# Uses this machine's Debian mirror and proxy. The namespaces keep the mounts and processes of an interrupted run from staying.
systemd_bootstrap() { # WORK
  local sources
  # shellcheck disable=SC2016 # apt's variables
  mapfile -t sources < <(apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Origin: Debian' 'Codename: bookworm' | sort -u)
  { apt-config dump | grep -E '^Acquire::https?::' || true; echo 'Acquire::Retries "3";'; } >"$1/apt.conf"
  unshare --mount --pid --fork --kill-child --mount-proc -- \
    mmdebstrap --mode=root --variant=apt --include="$SYSTEMD_PACKAGES" --aptopt="$1/apt.conf" --dpkgopt=force-unsafe-io \
    bookworm "$1/root" "${sources[@]}" </dev/null
}

# Waits until the boot has finished. A failed unit is for the caller to find.
systemd_wait() { # HOST
  wait_until 120 systemd_has_booted "$1" || die "systemd did not boot on $1: $(<"$STATE/$1/boot.log")"
}

systemd_has_booted() { # HOST
  [[ -S /proc/$(host_pid "$1")/root/run/systemd/private && $(<"/proc/$(host_pid "$1")/comm") == systemd ]] &&
    [[ $(systemd_enter "$1" timeout 10 systemctl is-system-running --wait 2>&1) =~ running|degraded ]]
}

# Replaces this shell with COMMAND, running in /root of HOST with none of this machine's environment.
systemd_enter() { # HOST COMMAND...
  local init
  init=$(host_pid "$1")
  cgroup_join "$1" exec
  exec nsenter --target "$init" --mount --pid --uts --ipc --net -- /usr/bin/env --ignore-environment --chdir=/root \
    HOME=/root "TERM=${TERM:-dumb}" PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"
}
