/** English templates for the messages of `agent/foundation/hosts`. */
export const hosts = {
  'hosts.not-found': 'Host "{host}" does not exist.',
  'hosts.dead': 'Host {host} is dead.',
  'hosts.left': 'Host {host} has shut down.',
  'hosts.no-longer-member': 'Host {host} is no longer a member of the mesh.',
  'hosts.engine-unreachable': 'The Docker engine on {host} is not responding.',
  'hosts.view-incomplete': '{host} has not yet received the container lists of all hosts. Try again shortly.',
  'hosts.clock-skewed':
    'Its clock differs from the other hosts by {minutes} minutes, so schedules and expiry times can be wrong. Synchronize the clocks, for example with "timedatectl set-ntp true".',
  'hosts.controller-failed': 'The controller {controller} keeps failing on {host}: {reason}',
  'hosts.controller-recovered': 'The controller {controller} no longer fails on {host}',
  'hosts.not-ready-evicted': 'This host was evicted from the mesh.',
  'hosts.not-ready-syncing': 'This host is still syncing with the other members.',
  'hosts.not-ready-disk': 'This host cannot write to its data directory.',
  'hosts.not-ready-engine': "This host's Docker engine is not responding.",
  'hosts.uncordon-while-draining':
    'Cannot uncordon host "{host}" while it is being drained. Cancel operation {operation} first.',
  'hosts.label-gpus': 'Label "gpus" is the number of GPUs. Give a whole number, such as gpus=1, or gpus=0 for none.',
  'hosts.field-gpus': 'must be a whole number from 0 to 999',
  'hosts.label-read-only': 'Label "{label}" is reported by the host and cannot be set. Use another name.',
  'hosts.too-many-labels': 'The host would have {count} labels, but the limit is {max}. Remove some labels.',
  'hosts.not-drained':
    'Host "{host}" is not drained. Drain it first. A forced removal loses its containers and all data in its volumes.',
  'hosts.has-last-copies':
    'Host "{host}" was not removed, because it has the last copy of this data. A forced removal loses it.',
  'hosts.names': '{names}',
  'hosts.names-and-more': '{names} and {count} more',
  'hosts.already-evicted': 'Host "{host}" was evicted, which cannot be undone. It can rejoin only as a new host.',
  'hosts.last-member':
    'Cannot remove host "{host}" because it is the last member of the mesh. Uninstall its agent instead.',
  'hosts.cluster-not-found': 'Cluster "{cluster}" does not exist.',
  'hosts.cluster-reserved': 'Cluster "default" always contains all hosts and cannot be changed. Use another name.',
  'hosts.selector-invalid': 'The selector is not valid.',
  'hosts.too-many-clusters': 'The mesh has reached its limit of {max} clusters. Delete one first.',
  'hosts.constraint-mismatch': 'needs {constraint}, the host has {value}',
  'hosts.constraint-label-missing': 'needs {constraint}, the host has no such label',
  'hosts.token-not-found': 'Join token {id} does not exist.',
  'hosts.token-already-created':
    'An earlier attempt already created join token {id}, and its secret cannot be shown again. Revoke it and create a new one.',
  'hosts.too-many-tokens':
    'The mesh has reached its limit of {max} join tokens. Tokens are deleted {days} days after they expire.',
  'hosts.token-unknown': 'The join token is unknown to this mesh.',
  'hosts.token-revoked': 'The join token was revoked.',
  'hosts.token-expired': 'The join token expired at {at}.',
  'hosts.token-used-up': 'The join token has reached its limit of {max} {max|use|uses}.',
  'hosts.join-evicted': 'This host was evicted. To rejoin, delete its data directory and join as a new host.',
  'hosts.name-taken': 'Another member is named {name}. Choose a different name, or evict that member first.',
  'hosts.too-many-members': 'The mesh has reached its limit of {max} members. Evict one first.',
  'hosts.protocol-mismatch':
    'The mesh uses protocol version {meshVersion}, but the joining host uses {hostVersion}. Install the same Shoal release on both.',
  'hosts.field-not-member': 'is not a member',
  'hosts.field-draining': 'cannot be changed during a drain',
  'hosts.field-read-only-label': 'is reported by the host',
  'hosts.field-too-many-labels': 'has too many labels',
  'hosts.field-needs-number': 'must be exactly one number for {op}',
  'hosts.event-joined': '{host} joined the mesh',
  'hosts.event-removed': '{host} was removed from the mesh',
  'hosts.event-evicted': '{host} was evicted',
  'hosts.event-behind-nat':
    '{host} is behind NAT, and connects from {address}. It serves HTTP routes only if an ingress selector matches it',
  'hosts.event-inbound-lost':
    'Other hosts cannot connect to {host} at {address}, so it now counts as behind NAT. It keeps serving HTTP routes, but DNS zones leave it out unless an ingress selector matches it. Run `shoal doctor`',
  'hosts.event-reachable': '{host} is reachable at {address}',
  'hosts.event-cordoned': '{host} was cordoned and accepts no new containers',
  'hosts.event-uncordoned': '{host} was uncordoned and accepts new containers again',
  'hosts.event-labelled': 'Labels of {host} were changed: {labels}',
  'hosts.event-cluster-set': 'Cluster {cluster} was saved',
  'hosts.event-token-created': 'A join token for {count} {count|host|hosts} was created',
  'hosts.event-token-revoked': 'Join token {id} was revoked',
  'hosts.event-alive': '{host} is reachable',
  'hosts.event-dead': '{host} is dead',
  'hosts.event-left': '{host} shut down',
  'hosts.event-isolated': '{host} lost contact with most hosts. It will not reschedule containers while it is isolated',
  'hosts.event-reconnected': '{host} is no longer isolated: it reaches most hosts again, or now considers them dead',
  'hosts.event-duplicate-identity':
    'Two machines use the identity of {host}, because its data directory was copied. On the copy, stop the agent, delete the data directory and join as a new host',
  'hosts.event-write-conflict':
    'Two hosts wrote {key} concurrently. The later write won, and the other is kept in the history ({revision})',
  'hosts.feature-unsupported':
    'This request needs the feature "{feature}", which these hosts do not support: {hosts}. Upgrade them first: shoal mesh upgrade RELEASE',
  'hosts.agent-too-old':
    'The agent of {host} is too old for this mesh, which uses the features {features}. Install the release that the other hosts run.',
} as const;
