/** English templates for the messages about worker hosts. */
export const workers = {
  'workers.call-refused': 'A worker is not allowed to make this request ({activity}).',
  'workers.call-unsupported': '{host} is a worker, and does not take part in {activity}. Use a full member.',
  'workers.role-fixed':
    '{host} has already joined, and cannot change between worker and full member or join another cluster this way. Remove the host, delete its data directory and join again.',
  'workers.team-cluster':
    'The hosts of team {team} must be workers in one of its private clusters. Ask for a worker, and name that cluster.',
  'workers.not-allowed':
    'it is a worker, and the app has not asked for workers (allowWorkers, or the cluster of the worker)',
  'workers.needs-own-host': "the app uses host options that its team may use only on the team's own hosts",
  'workers.too-old': 'it is a worker whose agent is too old for a setting of this version',
  'workers.offer-too-large': 'it is a worker that offered more memory than it is known to have',
  'workers.memory-grew':
    '{host} reports {size} of memory, more than when it joined. If the machine was resized, remove its label worker-memory-mib',
  'workers.too-many-hosts':
    'Team {team} has reached its limit of {max} own hosts, or of {maxEver} including removed ones. Remove a host, or ask a mesh admin for one.',
  'workers.too-many-tokens':
    'Team {team} has reached its limit of {max} join tokens. They are deleted 7 days after they expire.',
  'workers.name-own-cluster':
    "A team's admin can add only workers, to a private cluster of the team. Ask for a worker, and name that cluster.",
  'workers.name-needs-worker': 'A join token can name only a worker. A full member chooses its name when it joins.',
  'workers.team-host-fixed':
    "{host} is a team's own host, so it stays in its cluster. To take it out, drain and remove the host.",
  'workers.grant-needs-own-cluster':
    'The grant own-hosts applies only to a private cluster of team {team}. Name that cluster.',
  'workers.invalid-message':
    'Another host has sent an invalid message ({what}, field {field}). Upgrade its agent. If that does not help, check whether the host is compromised.',
  'workers.no-uplink': 'This worker has no connection to a member.',
  'workers.forward-busy': 'The previous batch of log lines is still being sent.',
} as const;
