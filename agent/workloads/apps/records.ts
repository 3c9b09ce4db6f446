import type { ContainerId } from '../../../protocol/ids.ts';
import { AdoptionRecord, RestoreRecord } from '../../../protocol/schemas/data/backup.ts';
import { Quota } from '../../../protocol/schemas/tenancy/quota.ts';
import { App } from '../../../protocol/schemas/workloads/app.ts';
import { LastTick } from '../../../protocol/schemas/workloads/cron.ts';
import { FileRecord } from '../../../protocol/schemas/workloads/file.ts';
import { Group, GroupDefaults } from '../../../protocol/schemas/workloads/group.ts';
import { StuckRecord } from '../../../protocol/schemas/workloads/move.ts';
import { Run } from '../../../protocol/schemas/workloads/run.ts';
import { Version } from '../../../protocol/schemas/workloads/version.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Groups of apps. */
export const groupRecords = defineRecordKind({
  name: 'groups',
  schema: Group,
  path: (group: string) => group,
  idOf: (group) => [group.name] as const,
  topics: ['apps'],
});

/** The mesh-wide defaults for groups. */
export const groupDefaultsRecord = defineRecordKind({
  name: 'settings/group-defaults',
  schema: GroupDefaults,
  topics: ['apps'],
});

/** Apps with their deployments. A rollout's progress is stored here, so a change also affects operations. */
export const appRecords = defineRecordKind({
  name: 'apps',
  schema: App,
  path: (group: string, app: string) => `${group}/${app}`,
  idOf: (app) => [app.group, app.name] as const,
  topics: ['apps', 'operations'],
});

/** Writes a version number so that texts sort in numeric order. */
export const sortableVersion = (number: number): string =>
  number < 1e6 ? String(number).padStart(6, '0') : `x${String(number).padStart(16, '0')}`;

/** Immutable versions of apps. Keys sort in version order. */
export const versionRecords = defineRecordKind({
  name: 'versions',
  schema: Version,
  path: (group: string, app: string, number: number) => `${group}/${app}/${sortableVersion(number)}`,
  idOf: (version) => [version.group, version.app, version.number] as const,
  topics: ['apps'],
  retention: { isBulk: true },
});

/** Contents of an app's configuration files, addressed by SHA-256. The digest of a chunked content is verified when it is read. */
export const fileRecords = defineRecordKind({
  name: 'files',
  schema: FileRecord,
  path: (group: string, app: string, sha256: string, chunk?: number) =>
    `${group}/${app}/${sha256}${chunk ? `.${chunk}` : ''}`,
  idOf: ({ group, app, chunk, contentBase64 }, sha256OfBase64) =>
    [group, app, chunk?.sha256 ?? sha256OfBase64(contentBase64), chunk?.index ?? 0] as const,
  retention: { isBulk: true },
});

/** The runs of jobs. A deploy creates them and deleting the app removes them; the `jobs` module executes them. */
export const runRecords = defineRecordKind({
  name: 'runs',
  schema: Run,
  path: (group: string, app: string, id: string) => `${group}/${app}/${id}`,
  idOf: (run) => [run.group, run.app, run.id] as const,
  topics: ['apps'],
  retention: { isBulk: true },
});

/** The last recorded tick of each cron job. */
export const lastTickRecords = defineRecordKind({
  name: 'ticks',
  schema: LastTick,
  path: (group: string, app: string) => `${group}/${app}/last`,
  idOf: (tick) => [tick.group, tick.app] as const,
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

export const adoptionRecords = defineRecordKind({
  name: 'adoptions',
  schema: AdoptionRecord,
  path: (hostId: string) => hostId,
  idOf: ({ hostId }) => [hostId] as const,
  topics: ['members'],
  retention: { isEssential: true },
  isDroppedByRestore: true,
});
