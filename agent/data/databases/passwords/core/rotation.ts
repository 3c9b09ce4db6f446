import Type from 'typebox';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { DatabaseName, type DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import { endedOf } from '../../../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { appsOf, brokenRuleOf, databaseKeyOf } from '../../../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../../../traffic/network/records.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { isStackStopped } from '../../../../workloads/apps/core/stopped-stacks.ts';
import { appsBySecret } from '../../../../workloads/secrets/core/usage.ts';
import { deployedVersionOf, fullNameOf, onDatabase, refuseUnknown } from '../../core/databases.ts';

export const passwordRotation = operationType('database-rotate', Type.Object({ database: DatabaseName }));

/** Starts giving a database a new password. */
export function startRotation(
  command: CommandOf<'database.rotate'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = readDatabase(view, command.stack, command.database);
  if (record === undefined) return refuseUnknown(command);
  const database = fullNameOf(record);
  if (!deployedVersionOf(view, record)?.deployment.replicas)
    return refuse('conflict', msg('databases.not-running', { database }));
  const title = msg('operation-kinds.database-rotate', { database });
  const restartedApps = passwordUsersOf(view, record).map(({ stack, name }) => ({ stack, name }));
  const fields = { ...onDatabase(view, record), title, restartedApps, input: { database: record.name } };
  return passwordRotation.start(fields, view, context);
}

/** `readers` are the apps that have a link for reads. */
export type Clients = 'all' | 'readers';

/** Lists the other apps that get a database's password, through a link or its secret. A job reads it again for each run. */
export function passwordUsersOf(view: CatalogView, record: DatabaseRecord, which: Clients = 'all'): App[] {
  const linked = view
    .list(linkRecords.prefix())
    .filter(({ value }) => databaseKeyOf(value) === fullNameOf(record) && !brokenRuleOf(view, value))
    .flatMap(({ value }) => (which === 'all' || value.forReads ? appsOf(view, value) : []));
  const names = which === 'all' ? (appsBySecret(view, record.stack).get(record.passwordSecret) ?? []) : [];
  const all = [...linked, ...names.flatMap((name) => readApp(view, record.stack, name) ?? [])];
  return [...new Map(all.map((app) => [app.uid, app])).values()].filter(
    (app) => !isJob(app) && !readDatabase(view, app.stack, app.name) && !isStackStopped(view, app.stack),
  );
}

/** Lists the clusters in which an app runs. A restart would repeat the work of a service that has finished. */
export const runningClustersOf = ({ deployments }: App): string[] =>
  deployments.flatMap((each) => (each.replicas > endedOf(each).finished.length ? each.cluster : []));
