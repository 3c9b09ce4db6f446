# shellcheck shell=bash
# The guests' disk image, kernel and SSH key. They are built once, and each guest writes to its own overlay.

# Guests have no route out, so the packages that install.sh needs are installed beforehand. wireguard-go is not among them.
readonly DISK_PACKAGES='linux-image-cloud-amd64 systemd systemd-sysv systemd-resolved udev dbus kmod e2fsprogs procps apparmor ufw
  openssh-server ca-certificates curl openssl docker.io docker-cli iproute2 iputils-ping iptables nftables conntrack
  wireguard-tools nginx libnginx-mod-http-lua libnginx-mod-stream lua-cjson rsync restic bind9-dnsutils socat git libatomic1'

# The name includes a hash of the recipe, so a change to it builds a new image.
disk_directory() { echo "$CACHE/vm-$(cat "$REPO"/scripts/vm.d/{disk.sh,apparmor/*} | sha256sum | cut -c 1-8)"; }

disk_build() (
  local work=$CACHE/work-vm
  [[ ! -d $(disk_directory) ]] || exit 0
  note 'building a Debian 13 disk image'
  umask 022
  create_and_lock "$work"
  cd "$work" || exit
  rm -rf root image
  mkdir -m 700 image
  disk_bootstrap &>log || die "mmdebstrap failed:"$'\n'"$(tail -n 20 log)" 'apt-get update'
  disk_configure
  cp root/boot/vmlinuz-* image/kernel
  cp root/boot/initrd.img-* image/initrd
  mke2fs -q -t ext4 -d root image/disk 20G >/dev/null
  mv image "$(disk_directory)"
  rm -rf "$work"
)

# Uses this machine's Debian mirror and download settings.
disk_bootstrap() {
  local mirrors
  # shellcheck disable=SC2016 # an apt field
  mapfile -t mirrors < <(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Created-By: Packages')
  unshare --mount --pid --fork --kill-child --mount-proc -- mmdebstrap --mode=root --variant=minbase --dpkgopt=force-unsafe-io \
    --aptopt="$(apt-config dump | grep -E '^Acquire::(http|Check|Retries|Languages)')" --include="$DISK_PACKAGES" \
    trixie root "${mirrors[0]}" </dev/null
}

disk_configure() {
  ssh-keygen -q -t ed25519 -N '' -C '' -f image/key
  install -D -m 600 image/key.pub root/root/.ssh/authorized_keys
  cp "$REPO"/scripts/vm.d/apparmor/* root/etc/apparmor.d/
  # As on a cloud server, the address and the name server come from DHCP.
  printf '[Match]\nDriver=virtio_net\n[Network]\nDHCP=ipv4\n' >root/etc/systemd/network/10-ethernet.network
  ln -sf ../run/systemd/resolve/stub-resolv.conf root/etc/resolv.conf
  echo '127.0.0.1 localhost' >root/etc/hosts
  echo '/dev/vda / ext4 defaults 0 1' >root/etc/fstab
  # These come from this machine, or would be the same in both guests.
  rm -f root/etc/{hostname,apt/sources.list,apt/apt.conf.d/99mmdebstrap} root/var/lib/dbus/machine-id
  : >root/etc/machine-id
  local -x SYSTEMD_LOG_LEVEL=err # systemctl warns that /proc is not mounted
  chroot root systemctl --quiet enable systemd-networkd
  # install.sh also disables an nginx that it installs.
  chroot root systemctl --quiet disable nginx
  chroot root systemctl --quiet mask {apt-daily,apt-daily-upgrade,e2scrub_all,dpkg-db-backup}.timer \
    {e2scrub_reap,getty@,serial-getty@}.service
}
