/** The applications of each test file in this folder. Those of one file share a cluster. All at once would overload two cores. */
export const GROUPS = {
  clusters: ['etcd', 'etcd-replicas', 'zookeeper'],
  databases: ['patroni', 'postgres', 'sentinel'],
  queues: ['prefect', 'rabbitmq', 'nats', 'mosquitto'],
  servers: ['wordpress', 'gitea', 'minio', 'prometheus', 'bind'],
} as const;

/** Returns those of some names that `SHOAL_APPS` selects. It is a comma-separated list of names, or `all`. */
export function selectedOf(names: readonly string[]): string[] {
  const wanted = (process.env.SHOAL_APPS ?? 'etcd,wordpress').split(',');
  return names.filter((name) => wanted.includes('all') || wanted.includes(name));
}
