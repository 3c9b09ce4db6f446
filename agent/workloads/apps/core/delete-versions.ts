import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { appRecords, fileRecords, versionRecords } from '../records.ts';
import { activeApp } from './apps.ts';
import { fileChunksOf } from './files.ts';
import { runningOperation } from './operations.ts';
import { runsOf } from './runs.ts';
import { readVersion } from './versions.ts';

/** Returns the versions that an app runs, or may return to without a user's request. */
export function versionsInUse(view: CatalogView, app: App, nowMs: number): ReadonlySet<number> {
  const deployed = app.deployments.flatMap((deployment) => {
    const { version, rollout, probation } = deployment;
    const fallback = probation && Date.parse(probation.until) > nowMs ? probation.previous : undefined;
    return [version, rollout?.from.version, runningOperation(view, deployment)?.previous?.version, fallback];
  });
  const running = runsOf(view, app).flatMap((run) => (isActive(run) ? run.version : []));
  return new Set([...deployed.filter((number) => number !== undefined), ...running]);
}

/** Returns the writes that store an app without some of its versions, and delete them with the files that no other version uses. */
export function dropVersions(view: CatalogView, app: App, numbers: readonly number[]): Write[] {
  const { stack, name, versionIds } = app;
  const isKept = (number: number | string) => !numbers.includes(Number(number));
  const changed: App = {
    ...app,
    ...(versionIds && {
      versionIds: Object.fromEntries(Object.entries(versionIds).filter(([number]) => isKept(number))),
    }),
    deployments: app.deployments.map(({ reached, probation, ...deployment }) => ({
      ...deployment,
      ...(reached && { reached: reached.filter(isKept) }),
      ...(probation && isKept(probation.previous ?? probation.version) && { probation }),
    })),
  };
  const kept = view.list(versionRecords.prefix(stack, name)).filter(({ value }) => isKept(value.number));
  const used = new Set(kept.flatMap(({ value }) => fileChunksOf(value)).map(({ key }) => key));
  const keys = [
    ...numbers.map((number) => versionRecords.key(stack, name, number)),
    ...view.list(fileRecords.prefix(stack, name)).flatMap(({ key }) => (used.has(key) ? [] : key)),
  ];
  return [{ key: appRecords.key(stack, name), value: changed }, ...keys.map((key) => ({ key, value: undefined }))];
}

/** Deletes a version that is not in use. Its number is not reused. */
export function deleteVersion(
  { stack, app, version }: CommandOf<'version.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = activeApp(view, stack, app);
  if (!found.ok) return found;
  if (readVersion(view, found.app, version) === undefined)
    return refuse('not-found', msg('apps.version-not-found', { stack, app, version }));
  if (versionsInUse(view, found.app, context.nowMs).has(version))
    return refuse('conflict', msg('integrity.version-in-use', { app: `${stack}/${app}`, version }));
  const writes = dropVersions(view, { ...found.app, updatedAt: timestamp(context) }, [version]);
  return { ok: true, writes, body: {}, primaryKey: versionRecords.key(stack, app, version) };
}
