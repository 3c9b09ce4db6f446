/*
 * An app is one record, so after a partition the later write replaces all of it. The record therefore stores when a user last
 * changed each of its parts, and `conflicts.ts` puts the parts of both sides together.
 *
 * - A deploy, a rollback, an undeploy and a restore choose the versions, even if they choose those that already run.
 * - A restart, a scale, a setting and every write of a controller keep the time of that choice.
 * - The time of a part only grows, also when a failed deploy is reverted, or a clock is set back.
 */

import { idPrefix, timeOfUlid } from '../../../../protocol/ids.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type App, appSettings } from '../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView, DecideContext, Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readApp } from './apps.ts';
import { alsoChangeApp } from './autoscale-policy.ts';

type Part = keyof NonNullable<App['changedMs']>;

type AppCommand = CommandOf<
  'app.put' | 'app.deploy' | 'app.rollback' | 'app.undeploy' | 'app.scale' | 'autoscale.set' | 'autoscale.delete'
>;

const withTime = (app: App, part: Part, atMs: number): App => ({
  ...app,
  changedMs: { ...app.changedMs, [part]: Math.max(Math.floor(atMs), (app.changedMs?.[part] ?? 0) + 1) },
});

/** Stores that the versions of an app were chosen at this time. */
export const withChoice = (app: App, atMs: number): App => withTime(app, 'versions', atMs);

/** Returns when an operation started, in milliseconds since the Unix epoch. */
export const startMsOf = (operationId: string): number => timeOfUlid(operationId.slice(idPrefix.operation.length));

/** Returns when a command chose the versions of its app, or undefined if it leaves them as they are. */
function choiceMsOf(command: AppCommand, before: App | undefined, nowMs: number): number | undefined {
  if (command.kind === 'app.rollback' || command.kind === 'app.undeploy') return nowMs;
  if (command.kind !== 'app.deploy') return undefined;
  const isDeployed = before?.deployments.some(({ cluster }) => cluster === command.cluster);
  // For example, another run of a job names no version.
  if (isDeployed && (command.spec ?? command.image ?? command.version) === undefined) return undefined;
  // Of two overlapping deploys of a stack, the same one must win for the stack's history and for each of its apps.
  return command.stackOperationId === undefined ? nowMs : startMsOf(command.stackOperationId);
}

const scalingOf = (app: App | undefined) =>
  app?.deployments.map(({ cluster, replicas, autoscale }) => [cluster, replicas, autoscale ?? null]);

function changedParts(before: App | undefined, after: App): Part[] {
  const differ = (one: unknown, other: unknown) => canonicalJson(one ?? null) !== canonicalJson(other ?? null);
  const settings = appSettings.filter((setting) => differ(before?.[setting], after[setting]));
  return differ(scalingOf(before) ?? [], scalingOf(after)) ? [...settings, 'scaling'] : settings;
}

/** Wraps the decision of a command, so that its app stores which parts the command has changed, and when. */
export const withChangeTimes =
  <C extends AppCommand>(decide: (command: C, view: CatalogView, context: DecideContext) => Verdict) =>
  (command: C, view: CatalogView, context: DecideContext): Verdict => {
    const verdict = decide(command, view, context);
    if (!verdict.ok) return verdict;
    const before = readApp(view, command.stack, command.app);
    const written = verdict.writes.find(({ key }) => key === verdict.primaryKey)?.value as App | undefined;
    const after = written ?? before;
    if (after === undefined) return verdict;
    const choiceMs = choiceMsOf(command, before, context.nowMs);
    const chosen = choiceMs === undefined ? after : withChoice(after, choiceMs);
    const changed = changedParts(before, after).reduce(
      (app, part) => withTime(app, part, choiceMs ?? context.nowMs),
      chosen,
    );
    const body = verdict.body === written ? changed : verdict.body;
    return alsoChangeApp({ ...verdict, body }, after, () => changed);
  };
