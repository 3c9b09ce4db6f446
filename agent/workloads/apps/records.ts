import type { ContainerId } from '../../../protocol/ids.ts';
import { RejoinRecord, RestoreRecord } from '../../../protocol/schemas/data/backups/mesh-restore.ts';
import { Quota } from '../../../protocol/schemas/tenancy/quota.ts';
import { App } from '../../../protocol/schemas/workloads/app.ts';
import { LastTick } from '../../../protocol/schemas/workloads/cron.ts';
import { FileRecord } from '../../../protocol/schemas/workloads/file.ts';
import { StuckRecord } from '../../../protocol/schemas/workloads/move.ts';
import { Run } from '../../../protocol/schemas/workloads/run.ts';
import { StackRecord, stackDefaults } from '../../../protocol/schemas/workloads/stack.ts';
import { Version } from '../../../protocol/schemas/workloads/version.ts';
import { isActive } from '../../../protocol/workloads/run-state.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** Checks whether a version of a stack's record has a change or a pinned data path that a later version lacks. */
function isStackAhead(earlier: Partial<StackRecord>, later: Partial<StackRecord>): boolean {
  const timesMs: Partial<Record<string, number>> = { ...later.changed };
  const createdMs = Date.parse(later.createdAt ?? '');
  const pathsOf = ({ deploys }: Partial<StackRecord>) => Object.keys(deploys?.inventory?.pins ?? {});
  return (
    Object.entries(earlier.changed ?? {}).some(([part, atMs]) => atMs > (timesMs[part] ?? createdMs)) ||
    pathsOf(earlier).some((path) => !pathsOf(later).includes(path))
  );
}

/** The stacks and their settings. */
export const stackRecords = defineRecordKind({
  name: 'stacks',
  schema: StackRecord,
  isPerStack: true,
  path: (stack: string) => stack,
  idOf: (stack) => [stack.name] as const,
  topics: ['apps'],
  retention: { isAheadOf: isStackAhead },
});

/** The mesh-wide defaults for stacks. */
export const stackDefaultsRecord = resourceRecords(stackDefaults);

/** Returns when the versions of an app were last chosen, or else when it was created. See `core/change-times.ts`. */
export const chosenMsOf = ({ changedMs, createdAt }: Partial<App>): number =>
  changedMs?.versions ?? Date.parse(createdAt ?? '');

/** Apps with their deployments. A rollout's progress is stored here, so a change also affects operations. */
export const appRecords = defineRecordKind({
  name: 'apps',
  schema: App,
  isPerStack: true,
  path: (stack: string, app: string) => `${stack}/${app}`,
  idOf: (app) => [app.stack, app.name] as const,
  topics: ['apps', 'operations'],
  retention: { isAheadOf: (earlier, later) => chosenMsOf(earlier) > chosenMsOf(later) },
});

/** Writes a version number so that texts sort in numeric order. */
export const sortableVersion = (number: number): string =>
  number < 1e6 ? String(number).padStart(6, '0') : `x${String(number).padStart(16, '0')}`;

/** Immutable versions of apps. Keys sort in version order. */
export const versionRecords = defineRecordKind({
  name: 'versions',
  schema: Version,
  isPerStack: true,
  path: (stack: string, app: string, number: number) => `${stack}/${app}/${sortableVersion(number)}`,
  idOf: (version) => [version.stack, version.app, version.number] as const,
  topics: ['apps'],
  retention: { isBulk: true },
});

/** Contents of an app's configuration files, addressed by SHA-256. The digest of a chunked content is verified when it is read. */
export const fileRecords = defineRecordKind({
  name: 'files',
  schema: FileRecord,
  isPerStack: true,
  path: (stack: string, app: string, sha256: string, chunk?: number) =>
    `${stack}/${app}/${sha256}${chunk ? `.${chunk}` : ''}`,
  idOf: ({ stack, app, chunk, contentBase64 }, sha256OfBase64) =>
    [stack, app, chunk?.sha256 ?? sha256OfBase64(contentBase64), chunk?.index ?? 0] as const,
  retention: { isBulk: true },
});

/** The runs of jobs. A deploy creates them and deleting the app removes them; the `jobs` module executes them. */
export const runRecords = defineRecordKind({
  name: 'runs',
  schema: Run,
  isPerStack: true,
  path: (stack: string, app: string, id: string) => `${stack}/${app}/${id}`,
  idOf: (run) => [run.stack, run.app, run.id] as const,
  topics: ['apps'],
  // An unknown result is corrected if the lost host returns.
  finalState: { isReached: (run) => !isActive(run) && run.state !== 'unknown' },
  retention: { isBulk: true },
});

/** The last recorded tick of each cron job. */
export const lastTickRecords = defineRecordKind({
  name: 'ticks',
  schema: LastTick,
  isPerStack: true,
  path: (stack: string, app: string) => `${stack}/${app}/last`,
  idOf: (tick) => [tick.stack, tick.app] as const,
});

/** Why a container that must leave its host cannot be moved. */
export const stuckRecords = defineRecordKind({
  name: 'stuck',
  schema: StuckRecord,
  path: (containerId: ContainerId) => containerId,
  idOf: (stuck) => [stuck.containerId] as const,
  topics: ['operations'],
  isDroppedByRestore: true,
});

/** The quotas of teams. New versions take their default limits from here; the `quotas` module sets and enforces them. */
export const quotaRecords = defineRecordKind({
  name: 'quotas',
  schema: Quota,
  path: (team: string) => team,
  idOf: (quota) => [quota.team] as const,
  topics: ['members'],
});

/** The state of a restore. Controllers obey this record and the next kind; the `backups` module writes them. */
export const restoreRecord = defineRecordKind({
  name: 'settings/restore',
  schema: RestoreRecord,
  topics: ['members'],
  isDroppedByRestore: true,
});

export const rejoinRecords = defineRecordKind({
  name: 'rejoins',
  schema: RejoinRecord,
  path: (hostId: string) => hostId,
  idOf: ({ hostId }) => [hostId] as const,
  topics: ['members'],
  retention: { isEssential: true },
  isDroppedByRestore: true,
});
