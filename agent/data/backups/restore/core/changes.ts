import { ShoalError } from '../../../../../protocol/errors.ts';
import type { OperationId } from '../../../../../protocol/ids.ts';
import type { Command, CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { RestoreTarget } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { DatabaseRecord, HighAvailability } from '../../../../../protocol/schemas/data/database.ts';
import type { CopyFacts } from '../../../../../protocol/schemas/storage/volume.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView, DecideContext, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { leaveBin, takenRouteWrites } from '../../../../stacks/deploys/core/bin.ts';
import { currentSecret } from '../../../../stacks/deploys/core/plan-objects.ts';
import { changeCopies } from '../../../../storage/volumes/core/copy-writes.ts';
import { contentsOf, databaseWrite, listDatabases } from '../../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { withChoice } from '../../../../workloads/apps/core/change-times.ts';
import { isInBin } from '../../../../workloads/apps/core/stopped-stacks.ts';
import { appRecords } from '../../../../workloads/apps/records.ts';
import { setSecret } from '../../../../workloads/secrets/core/secrets.ts';
import { includesApp } from './targets.ts';

/** A database as its restored data needs it. */
export interface RestoredDatabase {
  readonly record: DatabaseRecord;
  /** Present if it differs from the current one. */
  readonly encryptedPassword?: string;
  /** Present if it is highly available now. It is restored as a single server, and then converted again. */
  readonly ha?: HighAvailability;
}

/** What a restore in place does besides replacing data, in this order. Any steward can perform it without planning again. */
export interface RestoreChanges {
  /** The stack's latest deploy or removal when the restore was planned. */
  readonly basedOn?: OperationId | undefined;
  /** They run before anything is stopped. */
  readonly images: readonly Command[];
  readonly databases: readonly RestoredDatabase[];
  /** The switch undeploys these apps. A rollout would start their current version on the restored data. */
  readonly undeployed: readonly Pick<App, 'stack' | 'name'>[];
  /** Secrets, kept variables, networks and the settings of volumes. */
  readonly objects: readonly Command[];
  readonly servers: readonly CommandOf<'app.deploy'>[];
  readonly links: readonly Command[];
  readonly source?: CommandOf<'stack.deploy'>;
  /** The apps that no source has created. They start together with those of the source. */
  readonly apps: readonly CommandOf<'app.deploy'>[];
  /** Routes, schedules and other settings that need the apps. */
  readonly settings: readonly Command[];
}

export const NO_CHANGES: RestoreChanges = {
  images: [],
  databases: [],
  undeployed: [],
  objects: [],
  servers: [],
  links: [],
  apps: [],
  settings: [],
};

/**
 * Lists the databases whose name or volume a restore in place would give to something else. A restore changes a database only as a
 * whole, but a name can have become that of a database since the backup, or since the plan.
 */
export function databasesInTheWay(
  view: CatalogView,
  targets: readonly RestoreTarget[],
  { databases, undeployed, apps }: Pick<RestoreChanges, 'databases' | 'undeployed' | 'apps'>,
): DatabaseRecord[] {
  const restored = databases.map(({ record }) => record);
  const replacedApps = [...restored, ...undeployed, ...apps.map(({ stack, app }) => ({ stack, name: app }))];
  return listDatabases(view).filter((database) => {
    const isOnItsVolume = ({ stack, volume }: Pick<RestoreTarget, 'stack' | 'volume'>) =>
      stack === database.stack && volume === database.volume;
    if (includesApp(restored.filter(isOnItsVolume), database)) return false;
    return includesApp(replacedApps, database) || targets.some(isOnItsVolume);
  });
}

/** Returns the write that makes a restored copy current. That of a database says what the restored data needs. */
export function activationWrites(
  view: CatalogView,
  copy: CopyFacts,
  { dataSince, data }: RestoreTarget,
  { databases }: Pick<RestoreChanges, 'databases'>,
): Write[] {
  const restored = databases.find(({ record }) => record.stack === copy.stack && record.volume === copy.volume);
  const database = restored && contentsOf(restored.record);
  return changeCopies(view, { do: 'activate', copy, with: { sizeBytes: data.sizeBytes, dataSince, database } });
}

/** Returns the writes that go with the new copies, so that nothing can start on data that it does not fit. They can be repeated. */
export function switchWrites(
  view: CatalogView,
  stack: string,
  { databases, undeployed }: Pick<RestoreChanges, 'databases' | 'undeployed'>,
  context: DecideContext,
): Write[] {
  const passwords = databases.flatMap(({ record: { stack, passwordSecret: secret }, encryptedPassword: encrypted }) => {
    if (encrypted === undefined || encrypted === currentSecret(view, stack, secret)) return [];
    const verdict = setSecret({ kind: 'secret.set', stack, secret, encrypted }, view, context);
    if (!verdict.ok) throw new ShoalError(verdict.code, verdict.codedDetail);
    return verdict.writes;
  });
  const apps = undeployed
    .flatMap(({ stack, name }) => readApp(view, stack, name) ?? [])
    .map((app) => ({
      key: appRecords.key(app.stack, app.name),
      value: withChoice({ ...app, deployments: [] }, context.nowMs),
    }));
  const bin = isInBin(view, stack) ? [...leaveBin(view, stack, context.nowMs), ...takenRouteWrites(view, stack)] : [];
  return [...databases.map(({ record }) => databaseWrite(record)), ...passwords, ...apps, ...bin];
}
