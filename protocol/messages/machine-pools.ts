/** English templates for machine pools. */
export const machinePools = {
  'machine-pools.created': 'Machine {name} created',
  'machine-pools.deleted': 'Machine {name} deleted',
  'machine-pools.min-above-max': 'The minimum of {min} is above the maximum of {max}.',
  'machine-pools.own-label': 'Shoal sets the label "pool" to the name of the pool. Use another label.',
  'machine-pools.driver-in-use': 'Pool {pool} has machines, so its driver cannot change. Create another pool.',
  'machine-pools.variable-refused':
    'The variable {name} is not allowed. The names for this driver start with {prefix}, and do not end in _FILE, _PATH, _PAGER or _CONFIG.',
  'machine-pools.would-lose':
    'With these settings and credentials, the provider does not list the machine {name}. For another account or region, create another pool.',
  'machine-pools.on-host': 'On {host}: {reason}',
  'machine-pools.problem': 'Pool {pool}: {reason}',
  'machine-pools.driver-missing':
    'There is no driver "{driver}". Use one of {shipped}, or put yours in {directory} on every member.',
  'machine-pools.driver-unsafe':
    'The driver {path} was not run. It and its directory must belong to root, and only root may write to them.',
  'machine-pools.driver-failed': 'The driver {driver} failed to {action}: {reason}',
  'machine-pools.driver-output': 'its output is not the expected JSON',
  'machine-pools.no-majority': 'Pools do nothing while most members are unreachable.',
  'machine-pools.waiting': 'waiting for a machine of {pools|pool|pools} {pools}',
  'machine-pools.plan-waits': '{name} fits on no host, so it will wait for a new machine of a pool.',
  'machine-pools.would-not-fit': 'a new machine of pool {pool}: {reason}',
  'machine-pools.at-max': 'pool {pool}: these replicas need more than its maximum of {max} {max|machine|machines}',
  'machine-pools.unavailable':
    'pool {pool}: it cannot add machines now. A mesh admin can see why with `shoal host pool show {pool}`',
  'machine-pools.took-nothing':
    "pool {pool}: its new machine took no replica. A mesh admin should compare the pool's size and labels with the machine",
  'machine-pools.not-joined':
    'The machine {name} did not join within {minutes} min, and is deleted. Check that the image runs cloud-init, and that it can reach the members.',
  'machine-pools.vanished': 'The provider ended the machine {name} before it joined.',
  'machine-pools.unreachable':
    'The machine {name} or its Docker engine is unreachable. The pool keeps it. Repair it, or delete it at the provider.',
  'machine-pools.not-listed':
    'The provider no longer lists the machine {name}. If it is gone, remove its host with `shoal host rm {name} --force`, which gives up all data in its volumes.',
  'machine-pools.removed-by-force':
    'The host of {name} was removed, but the machine may still have data, so the pool keeps it. Delete it at the provider.',
  'machine-pools.unknown':
    "These machines have the pool's tags, but the pool has no record of them: {ids}. They count towards its maximum. Delete them at the provider, or remove the tags.",
  'machine-pools.over-max':
    'The pool has {count} {count|machine|machines}, and its maximum is {max}. Each is cordoned, has a volume or a job, or runs replicas that fit nowhere else.',
  'machine-pools.kept-volume': 'a copy of the volume {volume}',
  'machine-pools.kept-directory': 'the directory {path} of the stack {stack}',
  'machine-pools.kept-job': 'a run of the job {app}',
  'machine-pools.kept-build': 'a build of {stack}',
  'machine-pools.price-set': 'Price of {host} changed',
} as const;
