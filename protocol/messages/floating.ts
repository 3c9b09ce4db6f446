/** Messages of floating addresses. */
export const floating = {
  'floating.range-invalid':
    '"{range}" is not a range. Use addresses from .1 to .254 of one /24, such as 192.168.1.240-192.168.1.249.',
  'floating.range-off-lan':
    '{range} is not on the LAN of any host that responds and matches the selector. Use free addresses from the subnet of the hosts.',
  'floating.range-has-host':
    'The range contains {address}, which is an address or a router of {host}. Choose another range.',
  'floating.range-has-reserved':
    'The range contains the first or last address of the subnet {subnet}, which no host can use. Choose another range.',
  'floating.range-overlaps':
    'The floating address range overlaps the container addresses {range}. Choose another range.',
  'floating.range-in-use': '{address} is in use. Release it first with: shoal network floating rm',
  'floating.no-range':
    'The mesh has no range of floating addresses. A mesh admin sets one with: shoal setting set floating-range --range',
  'floating.range-full':
    'All floating addresses are in use. Release one, or ask a mesh admin to extend the range with: shoal setting set floating-range --range',
  'floating.not-free':
    '{address} is not a free address of the range {first}-{last}. Choose another, or let Shoal choose.',
  'floating.not-found': 'There is no floating address to release. List them with: shoal network floating ls',
  'floating.target-invalid': 'Name both the stack and the app, or neither for the ingress.',
  'floating.ports-required': 'An app needs at least one port, such as 5432, 80:8080 or udp/53.',
  'floating.ports-unused': 'The address of the ingress serves all routes, so it takes no ports. Remove them.',
  'floating.port-invalid': '"{text}" is not a port. Use a value such as 5432, 80:8080 or udp/53.',
  'floating.port-repeated': 'The port {port} is given twice. Remove one of them.',
  'floating.port-protected':
    '{address} cannot serve port {port}, because that would bypass the access policy of a route to this port. Remove the port or the policy.',
  'floating.confined': 'The apps of previews and forks cannot have a floating address. Use a route.',
  'floating.conflict':
    'The floating address {address} is no longer free in the range after a network partition, so it is not served here. Take another with: shoal network floating set',
  'floating.unheld':
    'No host holds the floating address {address}, so its clients get no response. It needs a healthy host on its LAN that is not drained.',
  'floating.no-ingress-host':
    'No host holds the floating address {address}, because its LAN has no ingress host in service. Hosts behind NAT must be selected with: shoal setting set ingress --selector',
  'floating.duplicate':
    'The floating address {address} is held by {hosts}. These hosts do not hear each other: allow VRRP (IP protocol 112) between them, or exclude other LANs with: shoal setting set floating-range --selector',
  'floating.host-problem': '{host} cannot hold the floating address {address}: {reason}',
  'floating.not-running': 'keepalived is not running. Check the host with: journalctl -u shoal-floating',
  'floating.proxy-unhealthy': 'Its ingress proxy fails the health check. Check it with: shoal route hosts',
  'floating.check-ok': 'The floating address {address} is held by {host}',
  'floating.check-unknown': 'The floating address {address} is probably held by a host whose agent does not respond',
  'floating.ingress-set': 'Gave the ingress a floating address',
  'floating.ingress-deleted': 'Released the floating address of the ingress',
  'floating.app-set': 'Set the floating address of {app}',
  'floating.app-deleted': 'Released the floating address of {app}',
} as const;
