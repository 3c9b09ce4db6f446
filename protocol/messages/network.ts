/** English templates for the messages of `agent/network`. */
export const network = {
  'network.starting': 'The container network is starting.',
  'network.not-ready': 'The container network of this host is not ready. {reason}',
  'network.no-subnet-yet': 'This host cannot choose a subnet until it has synchronized with the mesh.',
  'network.subnets-exhausted': 'All host subnets in {range} are in use. Remove a host that you no longer need.',
  'network.container-addresses-exhausted':
    "All {count} addresses in this host's subnet {subnet} are in use. Run the replica on another host.",
  'network.service-addresses-exhausted':
    '{app} has no service address, because all addresses in {range} are in use. Delete an app that you no longer need.',
  'network.subnet-conflict':
    '{host} and {winner} both claimed the subnet {lost}. {winner} claimed it first, so {host} moves to {subnet} and recreates its containers',
  'network.service-address-conflict':
    '{app} and {winner} both claimed the service address {lost}. {winner} claimed it first, so {app} now has {address}',
} as const;
