import { SUPERVISOR_COMMAND } from './core/specs.ts';
import { FIND_OBSTACLES_SH, INSTALL_PATRONI_SH, LEAVE_CLUSTER_SH } from './programs/generated.ts';

/**
 * Returns a command for a replica's container.
 *
 * - `pin` ends failovers for good, and fails unless this replica is the primary at that moment.
 * - `position` prints the timeline and the log position that its data has reached at least, or `empty`.
 */
export const replicaCommand = (name: 'pin' | 'position'): string[] => [...SUPERVISOR_COMMAND, name];

/** Prints the size of a replica's data in bytes. `du` also fails for a file that is deleted while it runs. */
export const MEASURE_DATA = ['sh', '-c', 'du --summarize --bytes "$PGDATA" 2>/dev/null | cut -f 1'];

/** Returns the Dockerfile that adds Patroni and etcd to an image. */
export const dockerfileOf = (base: string): string => `FROM ${base}
USER root
RUN ${JSON.stringify(['/bin/sh', '-c', INSTALL_PATRONI_SH])}
`;

/** Prints `apt` if the image lacks that, or else the settings of a single server that rule out synchronous replication. */
export const FIND_OBSTACLES = ['sh', '-ec', FIND_OBSTACLES_SH];

/** Removes Patroni's login. Without the lock, the second of two concurrent sessions would fail. */
export const DROP_HA_LOGIN = 'LOCK pg_catalog.pg_authid IN SHARE ROW EXCLUSIVE MODE; DROP ROLE IF EXISTS shoal_ha';

/** Makes a single server writable if its data is that of a standby, and removes Patroni's login. */
export const LEAVE_CLUSTER = ['sh', '-ec', LEAVE_CLUSTER_SH, 'sh', DROP_HA_LOGIN];
