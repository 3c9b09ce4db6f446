/** English templates for the messages of `agent/traffic/network`. */
export const network = {
  'network.starting': 'The container network is starting.',
  'network.slow': 'A change to the container network takes too long. Check the load and the disk of this host.',
  'network.lan-on-worker':
    'A worker host cannot join the macvlan network "{network}". Deploy the app to a cluster of full members.',
  'network.lan-exhausted':
    'Network "{network}" has no free address in {range}. Remove containers from it, or recreate it with a larger range.',
  'network.lan-slice-exhausted':
    'Network "{network}" has no free address in the part of {range} that this host may use while other hosts are unreachable. Bring those hosts back, or remove them from the mesh.',
  'network.lan-lease-failed': 'Could not get an address on network "{network}": {reason}',
  'network.lan-route-failed': 'Could not route the container network into a macvlan container: {reason}',
  'network.lan-address-conflict':
    '{address} on network "{network}" was assigned twice during a partition. {container} has the newer lease and is replaced',
  'network.not-ready': 'The container network of this host is not ready. {reason}',
  'network.no-subnet-yet': 'This host cannot choose a subnet until it has synchronized with the mesh.',
  'network.subnets-exhausted': 'All host subnets in {range} are in use. Remove a host that you no longer need.',
  'network.container-addresses-exhausted':
    "All {count} addresses in this host's subnet {subnet} are in use. Run the replica on another host.",
  'network.app-addresses-exhausted':
    '{app} has no app address, because all addresses in {range} are in use. Delete an app that you no longer need.',
  'network.subnet-conflict':
    '{host} and {winner} both claimed the subnet {lost}. {winner} claimed it first, so {host} moves to {subnet} and recreates its containers',
  'network.app-address-conflict':
    '{app} and {winner} both claimed the app address {lost}. {winner} claimed it first, so {app} now has {address}',
  'network.not-found': 'Network "{name}" does not exist.',
  'network.default-undeletable': "A stack's default network cannot be deleted. It is removed with the stack.",
  'network.already-exists': 'Network "{name}" already exists. To change it, delete it and create it again.',
  'network.too-many': 'A mesh can have at most {max} networks. Delete one that you no longer need.',
  'network.in-use':
    'Network "{name}" is used by {count} {count|app|apps}, such as {apps}. Undeploy {count|it|them}, or deploy {count|it|them} without this network.',
  'network.invalid': 'The network is invalid. {errors*; }.',
  'network.field-reserved': '"{name}" is reserved. Choose another name',
  'network.field-internal-macvlan': 'a macvlan network cannot be internal',
  'network.field-host-bits': 'must be the first address of its range, as in {expected}',
  'network.field-outside-subnet': 'must be inside the subnet {subnet}',
  'network.field-in-mesh-range': "must not overlap the container network's range {range}",
  'network.field-parent-taken': 'the network "{name}" already uses this interface',
  'network.field-subnet-taken': 'overlaps the subnet of the network "{name}"',
  'network.field-unknown': 'network "{name}" does not exist. Create it first: shoal network create {name}',
  'network.field-second-macvlan': '"{first}" and "{name}" are both macvlan networks, and a container can join only one',
  'network.field-macvlan-workers':
    'worker hosts cannot join the macvlan network "{name}". Do not allow workers for this app',
  'network.event-created': 'network {name} was created',
  'network.event-deleted': 'network {name} was deleted',
  'network.reaches-no-host':
    "Its tunnel reaches no other host. Allow UDP port {port} between all hosts, also in your cloud's firewall. For details, run `shoal doctor` on {host}.",
  'network.reaches-not-all':
    "Its tunnel does not reach {hosts}. Allow UDP port {port} between all hosts, also in your cloud's firewall. For details, run `shoal doctor` on {host}.",
  'network.unhealthy': 'The network of {host} has a problem. {reason}',
  'network.recovered': 'The network of {host} works again',
  'network.check-mtu-not-run': 'The MTU to {host} could not be checked. {reason}',
  'network.check-off':
    'The container network is turned off on {host} (SHOAL_NETWORK=off), so the tunnels were not checked.',
  'network.check-no-subnet':
    '{host} is not on the container network. It has SHOAL_NETWORK=off, or its network service has never started.',
  'network.check-service-ok': 'The network service of {host} is running, with the subnet {subnet} of {range}.',
  'network.check-service-failed': 'The network service of {host} is not working. {reason}',
  'network.check-not-run': 'The tunnel to {host} could not be checked. {reason}',
  'network.check-tunnel-ok': 'The tunnel to {host} is up.',
  'network.check-tunnel-direct': 'The tunnel to {host} is up, and direct.',
  'network.check-tunnel-relayed': 'The tunnel to {host} is up, and relayed through {relay}.',
  'network.check-path-direct': 'The path from {host} to {hosts} is direct.',
  'network.check-path-relayed': 'The path from {host} to {hosts} is relayed through {relay}.',
  'network.check-path-none':
    'There is no path from {host} to {hosts}: they are behind NAT, and share no relay. Start a host with a reachable address, and allow UDP port {port} to it. For details, run `shoal doctor` on {host}.',
  'network.check-nat-no-path':
    'The tunnel to {host} is down: both hosts are behind NAT, and neither a direct path nor a relay works. Check that the agents of both run, and that both can send to UDP port {port} of a host with a reachable address.',
  'network.check-nat-silent':
    'The tunnel to {host} is down. It is behind NAT, so it must connect to this host. Allow UDP port {port} to this host from any address, and check that the network of {host} allows outgoing UDP.',
  'network.check-nat-no-handshake':
    "The tunnel to {host} is down: no WireGuard handshake with {endpoint}. Allow UDP port {peerPort} to {host} from any address, and check that this host's network allows outgoing UDP.",
  'network.check-host-down':
    'Neither the agent nor the tunnel of {host} responds. Check that the host is running and reachable.',
  'network.check-no-endpoint':
    'The tunnel to {host} is down, because its address is unknown. Set SHOAL_ADVERTISE on {host}.',
  'network.check-no-handshake':
    'The tunnel to {host} is down: no WireGuard handshake with {endpoint}. Allow UDP port {peerPort} to {host} and UDP port {port} to this host, and check that shoal-wireguard runs on {host}.',
  'network.check-no-traffic':
    'The tunnel to {host} is down, although the last WireGuard handshake with {endpoint} was {ageS} s ago. Check that UDP port {peerPort} is still open, and that the firewalls of both hosts accept input on the interface {tunnel}.',
  'network.check-mtu-ok': 'Packets of {mtu} bytes reach {host}.',
  'network.check-mtu-too-large':
    "Small packets reach {host}, but packets of {mtu} bytes are lost. A link between the hosts has a smaller MTU than their interfaces. Lower the MTU of the hosts' interfaces to match it.",
  'network.check-dns-ok': 'The DNS server of {host} responds at {address}.',
  'network.check-dns-silent':
    'The DNS server of {host} does not respond at {address}, UDP port 53. On {host}, check that shoal-network runs, that no other program uses that port, and that the firewall accepts it on the interface {tunnel}.',
  'network.routes-unreadable':
    "This host's routes cannot be read: {reason}. Install iproute2, or set SHOAL_NETWORK=off to run without the container network.",
  'network.range-overlaps-at-init':
    "The container network's range {range} overlaps this host's route to {route} on {device}. Choose a range that none of your hosts use, with install.sh --network-range or shoal agent init --network-range.",
  'network.range-overlaps-at-join':
    "The mesh's container network uses {range}, which overlaps this host's route to {route} on {device}. Remove that route, or set SHOAL_NETWORK=off to join without the container network. The token was not used.",
  'network.check-mtu-unknown':
    'The MTU to {host} could not be checked, because ping cannot run on this host. Install iputils-ping.',
} as const;
