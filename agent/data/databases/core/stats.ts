import type { DatabaseRecord, DatabaseStats } from '../../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { READ_STATS_SH } from './programs/generated.ts';

/** Returns the command that prints the statistics of a PostgreSQL server. */
export const statsCommandOf = ({ user }: Pick<DatabaseRecord, 'user'>): string[] => [
  'sh',
  '-c',
  READ_STATS_SH,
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
