import type { VolumeOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { formatNfsShare } from '../../../protocol/volume-mounts.ts';
import { formatAge, printableLine } from './format.ts';
import { type Paint, toneOf } from './paint.ts';
import { amount, bar, quarter } from './progress.ts';

/** Returns `STACK/NAME`. */
export const volumeName = ({ stack, name }: Volume): string => `${stack}/${name}`;

export const volumeNames = (volumes: readonly Volume[]): string => volumes.map(volumeName).join(', ');

/** Returns the host, the NFS share or the plugin that holds a volume. */
export const volumeLocation = ({ nfs, plugin, hostName }: Volume): string | undefined =>
  nfs ? formatNfsShare(nfs) : plugin ? `${plugin.driver} (plugin)` : hostName;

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

const subjectOf = ({ stack, volumes, hostName, toHostName = hostName }: VolumeOperation): string =>
  `${volumes.map((name) => `${stack}/${name}`).join(', ')} ${toHostName === hostName ? `on ${hostName}` : `from ${hostName} to ${toHostName}`}`;

/** Returns a title such as `move volume shop/data from h1 to h2`. */
export const volumeOperationTitle = (operation: VolumeOperation): string =>
  `${operation.kind.replace('volume-', '')} volume ${subjectOf(operation)}`;

export const formatPause = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

const stateOf = ({ state, phase }: VolumeOperation): string => (state === 'running' ? phase : state);

/** Returns a key that changes whenever the operation's line should be printed again. */
export const volumeStepKey = (operation: VolumeOperation): string => `${stateOf(operation)} ${quarter(operation)}`;

/** Returns a line such as `volume shop/data from h1 to h2 copying 34/120 MB`. The live view adds color and a bar. */
export function volumeStepText(
  operation: VolumeOperation,
  live?: { readonly paint: Paint; readonly isUnicode: boolean },
): string {
  const { bytes, totalBytes, drainId, problem, pausedMs = 0 } = operation;
  const state = stateOf(operation);
  const parts = [
    `volume ${subjectOf(operation)}`,
    live?.paint(toneOf(state), state) ?? state,
    live !== undefined && operation.state === 'running' && totalBytes > 0 && bar(operation, live.isUnicode),
    bytes + totalBytes > 0 && amount(operation),
    pausedMs > 0 && `(${operation.snapshot?.stop ? 'stopped' : 'paused'} for ${formatPause(pausedMs)})`,
  ];
  // Outside a drain, the problem is the command's error.
  const detail = drainId === undefined || problem === undefined ? '' : `: ${printableLine(problem.detail)}`;
  return parts.filter(Boolean).join(' ') + detail;
}
