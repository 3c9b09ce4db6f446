/** Messages of app priorities and preemption. */
export const priorities = {
  'priorities.note': 'Preemption, because no host had room. Replicas to stop: {hosts*; }',
  'priorities.note-host': '{normal} normal and {batch} batch on {host}',
  'priorities.score': 'stops {displaced}',
  'priorities.not-enough': 'even without the replicas that it may displace: {limit}',
  'priorities.displaced': '{name} was stopped on {host} to make room for {by}. It returns when a host has room',
  'priorities.replica-of': 'a {priority} replica of {app}',
  'priorities.critical-of-other-team': 'a critical replica of another team',
  'priorities.displacing': '{name} fit on no host, so it displaces {victims} on {host}',
  'priorities.of-other-teams': '{count} {count|replica|replicas} of other teams',
  'priorities.removal': 'displaced by a replica with a higher priority',
  'priorities.attempt-displaced': 'Displaced: {reason}',
  'priorities.plan-displaces': '{name} fits only if it displaces replicas with a lower priority.',
  'priorities.not-critical': '{name} has the priority normal here, because a preview or a fork is never critical.',
  'priorities.whatif-displaces':
    'the replicas fit only if they displace replicas with a lower priority, for example on {host}',
} as const;
