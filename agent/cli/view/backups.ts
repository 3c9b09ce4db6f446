import type { LeftOut } from '../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { formatBytes, printableLine } from './format.ts';

const verbs = { 'backup-run': 'back up to', 'backup-prune': 'prune', 'backup-check': 'check' } as const;

export const backupOperationTitle = ({ kind, target }: BackupOperation): string => `${verbs[kind]} ${target}`;

export const backupStepKey = ({ phase, done, active }: BackupOperation): string =>
  `${phase} ${done} ${active.map(({ name }) => name)}`;

export function backupStepText({ kind, phase, done, total, active }: BackupOperation): string {
  const current = active
    .slice(0, 3)
    .map(({ name, hostName, bytes }) => `, ${name} on ${hostName}${bytes > 0 ? ` (${formatBytes(bytes)})` : ''}`);
  return printableLine(
    {
      opening: 'opening the repository',
      locked: 'waiting for the lock of another restic',
      volumes: `${done} of ${total} volumes${current.join('')}`,
      catalog: 'catalog and images',
      repository: kind === 'backup-prune' ? 'deleting old backups' : 'reading the data',
    }[phase],
  );
}

/** Names data that backups leave out, and why. */
export const leftOutText = ({ reason, stack, name }: LeftOut): string =>
  ({
    'opted-out': `volume ${stack}/${name} (opted out)`,
    nfs: `volume ${stack}/${name} (NFS)`,
    plugin: `volume ${stack}/${name} (plugin)`,
    'host-path': `host path ${name} of ${stack} (to include it: shoal backup schedule --host-path ${name.startsWith('/') ? 'HOST:' : ''}${name})`,
  })[reason];
