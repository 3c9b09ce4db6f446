# shellcheck shell=bash
# The guests' network: a bridge in a namespace, with DHCP, DNS and a stand-in for Docker Hub.

readonly NAMESPACE=shoal-vm GATEWAY=10.77.0.1

guest_address() { echo "10.77.0.1${1#v}"; }
guest_mac() { echo "52:54:00:00:00:0${1#v}"; }

# Replaces this shell with COMMAND. This machine's HTTP proxy cannot be reached from there.
command_outside() { NO_PROXY='*' no_proxy='*' exec nsenter "--net=/run/netns/$NAMESPACE" -- "$@"; } # COMMAND...

# debian_image_copy calls this.
host_net() (command_outside "${@:2}") # MACHINE COMMAND...

network_up() {
  local guest leases=()
  [[ -e /run/netns/$NAMESPACE ]] || network_create
  for guest in "${GUESTS[@]}"; do leases+=("--dhcp-host=$(guest_mac "$guest"),$(guest_address "$guest"),infinite"); done
  spawn dnsmasq dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --address=/#/ "--host-record=registry.test,$GATEWAY" \
    --leasefile-ro --dhcp-authoritative "--dhcp-range=$GATEWAY,static" "${leases[@]}"
  registry_up
}

network_create() {
  local guest
  ip netns add "$NAMESPACE"
  ip -n "$NAMESPACE" link set lo up
  # Otherwise the bridge takes its MAC address from one of its ports.
  ip -n "$NAMESPACE" link add switch address 52:54:00:00:00:ff up type bridge
  ip -n "$NAMESPACE" address add "$GATEWAY/24" dev switch
  for guest in "${GUESTS[@]}"; do
    ip -n "$NAMESPACE" tuntap add "$guest" mode tap
    ip -n "$NAMESPACE" link set "$guest" master switch up
  done
}

network_down() { [[ ! -e /run/netns/$NAMESPACE ]] || ip netns delete "$NAMESPACE"; }

# Serves the test images of scripts/cluster as web:1, nginx:alpine and postgres:15.
registry_up() {
  local image
  echo "{version: 0.1, http: {addr: ':5000'}, storage: {filesystem: {rootdirectory: $DATA/registry}}}" >"$DATA/registry.yaml"
  spawn registry docker-registry serve "$DATA/registry.yaml"
  wait_until 60 host_net registry curl -sfo /dev/null "$GATEWAY:5000/v2/" || die 'the registry does not respond' "cat $DATA/registry.log"
  images_build
  host_net registry skopeo copy --quiet --dest-tls-verify=false "docker-archive:$IMAGES:shoal-test:1" "docker://$GATEWAY:5000/library/web:1"
  for image in nginx:alpine postgres:15; do
    debian_image_build "${image%:*}"
    debian_image_copy "${image%:*}" registry "library/$image"
  done
}
