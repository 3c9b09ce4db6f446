/** English templates for the list of problems. */
export const problems = {
  'problems.host-lost': 'Host {host} is not responding',
  'problems.host-agent-down':
    'The agent on {host} is down. The host still responds through the tunnel, so its containers may be serving',
  'problems.host-docker-down':
    'Docker on {host} is not responding. The agent still responds, and the containers may be serving',
  'problems.host-shut-down': 'Host {host} has shut down',
  'problems.host-cordoned': 'Host {host} is cordoned, so it takes no new replicas',
  'problems.host-network': 'The network of {host} has a problem',
  'problems.host-cut-off': 'The network of {host} has a problem, so it takes no new replicas',
  'problems.host-proxy': 'The proxy on {host} is down or out of date, so requests to that host may fail',
  'problems.catalog-full':
    'The catalog is {percent}% full. At 100%, new images and versions are refused, so remove unused ones',
  'problems.mesh-paused':
    'Backups, cron jobs, git polling and all changes to outside systems are paused since the restore. Resume them once the old mesh has stopped',
  'problems.mesh-restoring': 'After the restore, nothing is scheduled until {hosts} rejoin',
  'problems.app-down': 'App {app} has no ready replicas',
  'problems.app-unknown':
    'The state of app {app} is unknown. It may still be serving, and the ingress reports no failing route',
  'problems.app-degraded': 'App {app} has {count} of {total} replicas ready',
  'problems.app-crashing': 'App {app} keeps crashing on {host}',
  'problems.replica': '{container} on {host}: {reason}',
  'problems.rollout-paused': 'The rollout of {app} waits for a user',
  'problems.missing-reference':
    'App {app} refers to the missing {kind} {name}. Create it again, or deploy a new version',
  'problems.role-vacant': 'No replica of {app} has the role {role}, so {dnsName} refuses connections',
  'problems.role-conflict':
    '{container} claims the role {role}, which another replica of {app} has. Check the app for a split brain',
  'problems.operation-failed': 'The {operation} failed',
  'problems.deploy-failed': 'Deploy {number} of stack {stack} failed',
  'problems.push-failed': 'Deploy {number} of stack {stack} failed with commit {commit}',
  'problems.rolled-back': '{failure}, and was rolled back',
  'problems.deploy-waiting': 'Commit {commit} is not deployed to stack {stack} until a member confirms its plan',
  'problems.git-unreadable': 'The repository of {name} cannot be read, so it gets no new commits',
  'problems.build-failed': 'Build {number} of {name} failed',
  'problems.build-not-deployed': 'Build {number} of {name} was not deployed to {app}',
  'problems.job-failed': 'Run {id} of {app} did not succeed',
  'problems.certificate-expiring': 'Certificate {name} expires at {notAfter}',
  'problems.certificate-failed': 'The order of a certificate for {name} has failed',
  'problems.no-image-space': 'Host {host} has no space for images: less than 1 GiB of disk is free',
  'problems.image-store-full':
    'The image store of host {host} is almost full: {used} of {limit} pinned. Remove images, or raise SHOAL_IMAGES_QUOTA on that host',
  'problems.replication': 'Cannot replicate {image}',
  'problems.channel-failing': 'Alerts do not reach the channel {name}',
  'problems.check-failed': 'A check has failed, so the list of problems may be incomplete',
} as const;
