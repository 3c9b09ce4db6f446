import type { TSchema } from 'typebox';

/** The feature of the settings that make a container behave as it does under Docker Compose. */
export const COMPOSE_PARITY = 'compose-parity';

/** The feature of agents that apply an app's host loss policy to a host that has shut down. Older ones replace all its replicas. */
export const GRACEFUL_SHUTDOWN = 'graceful-shutdown';

/** The feature of the controls between teams: allow-lists, narrow grants, second factors, immutable tags and the release key. */
export const HARDENING = 'hardening';

/** The feature of stored stack sources, overrides, git stacks, previews, release commands and generated Dockerfiles. */
export const STACK_SOURCES = 'stack-sources';

/** The feature of stacks that are installed from a template, and of template libraries. */
export const TEMPLATES = 'templates';

/** The feature of the databases that `shoal db` manages, and of their links. */
export const DATABASES = 'databases';

/** The feature of role checks, and of the names and routes that follow a role. */
export const REPLICA_ROLES = 'replica-roles';

/** The feature of volumes that a Docker volume plugin provides. */
export const VOLUME_PLUGINS = 'volume-plugins';

/** The feature of the bucket behind the registry, and of replication to other registries. */
export const REGISTRY_STORAGE = 'registry-storage';

/** The feature of point-in-time copies, and of snapshots of whole stacks. */
export const POINT_IN_TIME = 'point-in-time';

/** The feature of off-site backups, and of restores and drills that read them. */
export const OFFSITE_BACKUPS = 'offsite-backups';

/** The feature of stacks that are copies of another stack and its data. */
export const STACK_FORKS = 'stack-forks';

/** The feature of standby copies of volumes, and of failover to them. */
export const STANDBY_VOLUMES = 'standby-volumes';

/** The feature of the log files and the `/dev/log` socket of an app. */
export const LOG_SOURCES = 'log-sources';

/** The feature of the metrics endpoints that apps declare for Prometheus. */
export const METRICS_DISCOVERY = 'metrics-discovery';

/** The feature of alert thresholds that differ from the defaults. */
export const ALERT_THRESHOLDS = 'alert-thresholds';

/** The feature of grouped alerts, of the messages that end them, and of silences. */
export const ALERT_DELIVERY = 'alert-delivery';

/** The feature of e-mail and chat channels, of the channels of teams, and of the heartbeat. */
export const NOTIFICATION_CHANNELS = 'notification-channels';

/** The feature of DNS zones that the mesh serves or keeps up to date, and of the DNS-01 challenges in them. */
export const PUBLIC_DNS = 'public-dns';

/** The feature of address ranges, and of the addresses that move between hosts. */
export const FLOATING_ADDRESSES = 'floating-addresses';

/** The feature of hosts that can only connect outwards, and of the relays between them. */
export const NAT_TRAVERSAL = 'nat-traversal';

/** The feature of apps that prefer the zone of another app. */
export const ZONE_AFFINITY = 'zone-affinity';

/** The feature of hosts that hold neither the catalog nor the mesh key, and of the apps that may run on them. */
export const WORKER_HOSTS = 'worker-hosts';

/** The feature of app priorities and preemption. */
export const PRIORITIES = 'priorities';

/** The feature of CPU reservations that differ from the limit, and of CPU overcommit. */
export const CPU_RESERVATIONS = 'cpu-reservations';

/** The feature of rolling reboots and their weekly window. */
export const ROLLING_REBOOTS = 'rolling-reboots';

/** The feature of pools that create and delete machines, and of the prices of hosts. */
export const MACHINE_POOLS = 'machine-pools';

/** The feature of apps that sleep while they get no requests. */
export const SCALE_TO_ZERO = 'scale-to-zero';

/**
 * The features of this build: additions to commands and records since the first release that an older agent would misread.
 * Never remove or rename one. See "Change a format" in CONTRIBUTING.md.
 */
export const FEATURES: readonly string[] = [
  'route-policies',
  COMPOSE_PARITY,
  GRACEFUL_SHUTDOWN,
  HARDENING,
  STACK_SOURCES,
  TEMPLATES,
  DATABASES,
  REPLICA_ROLES,
  VOLUME_PLUGINS,
  REGISTRY_STORAGE,
  POINT_IN_TIME,
  OFFSITE_BACKUPS,
  STACK_FORKS,
  STANDBY_VOLUMES,
  LOG_SOURCES,
  METRICS_DISCOVERY,
  ALERT_THRESHOLDS,
  ALERT_DELIVERY,
  NOTIFICATION_CHANNELS,
  PUBLIC_DNS,
  FLOATING_ADDRESSES,
  NAT_TRAVERSAL,
  ZONE_AFFINITY,
  WORKER_HOSTS,
  PRIORITIES,
  CPU_RESERVATIONS,
  ROLLING_REBOOTS,
  MACHINE_POOLS,
  SCALE_TO_ZERO,
];

const PREFIX = 'Requires the feature ';

/** Returns the schema options that mark a field, a union member, a command or a record as part of a feature. */
export const requiresFeature = (feature: string) => ({ $comment: `${PREFIX}${feature}` });

/** Returns the feature with which a schema itself is marked. */
export function featureOf(schema: TSchema): string | undefined {
  const { $comment } = schema as { readonly $comment?: string };
  return $comment?.startsWith(PREFIX) ? $comment.slice(PREFIX.length) : undefined;
}
