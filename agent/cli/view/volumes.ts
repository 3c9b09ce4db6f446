import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { formatNfsShare } from '../../../protocol/storage/volume-mounts.ts';
import { formatAge, printableLine } from './format.ts';

/** Returns `STACK/NAME`. */
export const volumeName = ({ stack, name }: Pick<Volume, 'stack' | 'name'>): string => `${stack}/${name}`;

export const volumeNames = (volumes: readonly Volume[]): string => volumes.map(volumeName).join(', ');

/** Returns the host, the NFS share or the plugin that holds a volume. */
export function volumeLocation({ nfs, plugin, hostName }: Volume): string | undefined {
  if (nfs) return formatNfsShare(nfs);
  return plugin ? `${plugin.driver} (plugin)` : hostName;
}

/** Returns a text such as `h2, 40s old`. */
export function standbyText({ standby }: Volume): string | undefined {
  if (standby?.takenAt === undefined) return standby?.state;
  return `${standby.hostName}, ${formatAge(standby.takenAt, Date.now())} old${standby.state === 'stale' ? ' (stale)' : ''}`;
}

/** Explains each volume that cannot be used, and each standby that has a problem. */
export const volumeProblems = (volumes: readonly Volume[]): string[] => [
  ...new Set(
    volumes.flatMap(({ detail, standby }) =>
      [detail, standby?.detail].flatMap((text) => (text ? printableLine(text) : [])),
    ),
  ),
];

export const formatPause = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

/** Returns a sentence to append to a question that gives up data on a host whose containers may still run. */
export const stillRespondsWarning = ({
  isHostResponding,
  hostName,
}: Pick<Volume, 'isHostResponding' | 'hostName'> = {}): string =>
  isHostResponding
    ? ` Warning: ${hostName} still responds, so clients may be writing there right now. Starting its agent or Docker again loses nothing.`
    : '';
