/** English templates for the egress rules of containers and build steps. */
export const egress = {
  'egress.invalid-destination':
    '"{text}" is not a destination. Write an IPv4 address or range with an optional port and protocol, such as 10.0.0.0/8 or 192.0.2.7:443/tcp. Host names are not supported.',
  'egress.metadata-destination':
    '"{text}" is a link-local or metadata address, which a list cannot open. Allow it for one app: shoal network exempt STACK/APP --metadata',
  'egress.default-network':
    "A stack's default network has no allow-list. Limit its team, or put its apps on a named network and limit that.",
  'egress.macvlan-network':
    'Network "{name}" is a macvlan network, whose traffic bypasses the host. Limit it in the firewall of the LAN.',
  'egress.event-limited': 'Egress of {subject} was limited to {count} {count|destination|destinations}.',
  'egress.event-unlimited': 'The egress limit of {subject} was removed.',
  'egress.event-exceptions-set': 'The network exceptions of {stack}/{app} were changed: {changes}.',
  'egress.build-unguarded': 'This host cannot isolate the network of build steps: {reason}',
  'egress.build-network-off':
    "This host has SHOAL_NETWORK=off, so it cannot apply the team's egress limit to a build. Give the host the label builds=off, then rerun the build.",
} as const;
