/** English templates for the messages of `agent/stacks/autoscaling`, and for the rules of a policy in `agent/workloads/apps`. */
export const autoscaling = {
  'autoscaling.not-found': '{app} has no autoscaling policy in cluster {cluster}.',
  'autoscaling.wrong-mode':
    '{app} has the mode {mode}, and only replicated apps can be autoscaled. Deploy it as a replicated app under another name.',
  'autoscaling.min-above-max': 'The minimum of {min} is above the maximum of {max}. Lower it, or raise the maximum.',
  'autoscaling.two-targets': 'Set this target either as a percentage or as an amount, not both.',
  'autoscaling.target-above-limit':
    "The autoscaling target is not below the app's limit, so the usage could never exceed it. Lower the target, for example to 70%.",
  'autoscaling.percent-needs-memory':
    'An autoscaling target in percent needs a memory limit or reservation. Deploy the app with one, or give the target as a size such as 200m.',
  'autoscaling.outside-range':
    '{app} is autoscaled between {min} and {max} replicas. Choose a count in that range, or change or remove its autoscaling policy.',
  'autoscaling.active': 'The replica count matches the policy (min {min}, max {max}).',
  'autoscaling.stabilizing':
    'The policy calls for {wanted} {wanted|replica|replicas}. The count changes if that lasts for {window}.',
  'autoscaling.warming-up': 'Waiting for the first metrics of some replicas.',
  'autoscaling.at-max': 'The load needs {wanted} replicas, but the maximum is {max}.',
  'autoscaling.no-capacity':
    '{wanted} replicas are needed, but only {replicas} {replicas|fits|fit}. Add a host or free capacity.',
  'autoscaling.no-usage-metrics':
    'The usage of some replicas is unknown, because they are not ready or their host does not respond. No replicas are removed meanwhile.',
  'autoscaling.no-traffic-metrics':
    'The request rate is incomplete. Check that the app has an HTTP route and a ready replica, and that every host and its proxy is up. No replicas are removed meanwhile.',
  'autoscaling.paused-at-zero': 'The app is scaled to 0. Scale it up to resume autoscaling.',
  'autoscaling.paused-by-partition': "The app's steward cannot reach most hosts.",
  'autoscaling.paused-by-sleep': 'The app is sleeping. Autoscaling resumes when it is awake.',
  'autoscaling.paused-by-rollout':
    'A rollout is in progress. Replicas are added only while it waits for a user, and none are removed.',
  'autoscaling.paused-by-operation': 'An operation is in progress. Autoscaling resumes when it ends.',
  'autoscaling.reason-cpu': 'CPU {value} per replica, target {target}',
  'autoscaling.reason-memory': 'memory {value} per replica, target {target}',
  'autoscaling.reason-rps': '{value} requests/s per replica, target {target}',
  'autoscaling.reason-schedule': 'schedule "{cron}" is active',
  'autoscaling.reason-range': 'min {min}, max {max}',
  'autoscaling.event-set': 'Autoscale {app} in {cluster} between {min} and {max} replicas',
  'autoscaling.event-deleted': 'Stop autoscaling {app} in {cluster}',
  'autoscaling.event-scaled': 'Autoscaled {app} in {cluster} from {from} to {to} {to|replica|replicas} ({reasons*; })',
  'autoscaling.event-limited': 'Autoscaling of {app} in {cluster} is limited ({reasons*; }). {message}',
} as const;
