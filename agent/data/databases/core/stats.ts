import type { DatabaseRecord, DatabaseStats } from '../../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { SESSION_OPTIONS } from './postgres-session.ts';

/** The search path keeps the superuser from calling the functions of other users. */
const SCRIPT = `
export PGOPTIONS='${SESSION_OPTIONS} -c statement_timeout=4s -c search_path=pg_catalog'
exec psql --no-psqlrc --no-password --username "$1" --dbname postgres -At -F ' ' --set ON_ERROR_STOP=1 <<'END'
SELECT 'server', (SELECT sum(pg_database_size(oid)) FROM pg_database WHERE NOT datistemplate), count(*), current_setting('max_connections')
FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid();
SELECT 'standby', host(client_addr), sync_state, greatest(pg_current_wal_lsn() - replay_lsn, 0), greatest(round(extract(epoch FROM replay_lag) * 1000), 0)
FROM pg_stat_replication WHERE replay_lsn IS NOT NULL LIMIT 32;
END`;

export const statsCommandOf = ({ user }: Pick<DatabaseRecord, 'user'>): string[] => [
  'sh',
  '-c',
  SCRIPT,
  'read-stats',
  user,
];

type Replica = Pick<Container, 'id' | 'name' | 'hostName' | 'address'>;

/** Reads the output of that command, if it is valid. Only numbers are taken from it, because a container may print anything. */
export function parseStats(
  output: string,
  primaryId: string,
  containers: readonly Replica[],
): DatabaseStats | undefined {
  const [, size, connections, max] = /^server (\d{1,15}) (\d{1,9}) (\d{1,9})$/m.exec(output) ?? [];
  if (size === undefined) return undefined;
  const standbys = [...output.matchAll(/^standby (\S+) (\w+) (\d{1,15}) (\d{1,15})$/gm)];
  const replicas = containers.map(({ id, name, hostName, address }): DatabaseStats['replicas'][number] => {
    const [, , state, bytes, ms] = standbys.find(([, from]) => from === address) ?? [];
    if (id === primaryId) return { name, hostName, role: 'primary' };
    if (state === undefined) return { name, hostName, role: 'disconnected' };
    const role = state === 'sync' || state === 'quorum' ? 'synchronous' : 'asynchronous';
    return { name, hostName, role, lagBytes: Number(bytes), lagMs: Number(ms) };
  });
  return { sizeBytes: Number(size), connections: Number(connections), maxConnections: Number(max), replicas };
}
