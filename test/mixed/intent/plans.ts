import { stackPlanLines } from '../../../agent/cli/view/stacks.ts';
import type { ApiBody, ApiResponse } from '../../../protocol/api-client.ts';
import { type Facts, keysOf } from './inventory.ts';
import { describe, type Period, type SentRequest } from './period.ts';

/** The plan of a deploy, rollback, restore, fork or rename. */
export type Plan = Partial<ApiResponse<'planRestore'> & ApiResponse<'planStackRename'>>;

type Report = (kind: string, detail: string) => void;

/** Compares what has changed in a stack with the plan of the only request of that period, which has succeeded. */
export function checkPlan(period: Period, only: SentRequest): void {
  const { run, subject, before, after } = period;
  const { plan, route, request } = only;
  const { stack: named } = (request.params ?? {}) as { stack?: string };
  const { as: stack = named } = (request.body ?? {}) as { as?: string };
  if (plan === undefined || stack !== subject) return;
  const kind = stack === named ? route : 'fork';
  const report: Report = (what, detail) =>
    run.journal.fail(
      'a plan equals its effect',
      `${kind} ${what}`,
      `${detail}, after ${describe(only)}. The plan was ${JSON.stringify(plan, withoutCodes)}`,
    );
  run.journal.count(`plan of ${kind} compared`);
  for (const compare of route === 'renameStack' ? [compareRenamed] : [compareApps, compareNames, compareVolumes])
    compare(period, plan, report);
  if (route === 'deployStack') compareEnvFile(period, request.body as ApiBody<'deployStack'>, plan, report);
  // Previews come and go by themselves.
  for (const key of keysOf(after.facts, 'mesh temporary-stack *'))
    if (!before.facts.has(key) && !key.includes('-pr-')) report('leaves a stack', key);
}

/** A variable follows the env file of a deploy, and the plan asks before it deletes one. Without the file, it stays. */
function compareEnvFile(
  { subject: stack, before, after, run }: Period,
  { compose: { files } = {} }: ApiBody<'deployStack'>,
  { risks = [] }: Plan,
  report: Report,
): void {
  if (files === undefined) return;
  const [old, now] = [before, after].map(({ facts }) => facts.get(`${stack} file-variable`));
  const text = files['.env'];
  if (now !== (text === undefined ? old : text.split('=')[1])) report('does not follow its env file', `it has ${now}`);
  if (old === undefined || now !== undefined) return;
  run.journal.count('variable deleted from its env file');
  if (!risks.some(({ kind }) => kind === 'variable-deleted')) report('deletes a variable without asking', old);
}

const withoutCodes = (key: string, value: unknown) => (key.startsWith('coded') ? undefined : value);

/** Returns the host names and ports at which a stack, or one of its apps, is served. */
function namesOf(facts: Facts, stack: string, app = '*'): Set<string> {
  const urls = keysOf(facts, `${stack} app ${app} route * urls`).flatMap((key) => facts.get(key)?.split(' ') ?? []);
  return new Set(urls.flatMap(nameOf));
}

/** A port has a URL for each host. */
function nameOf(url: string): string[] {
  const { hostname, port } = URL.parse(url) ?? {};
  return hostname === undefined ? [] : [/^[\d.]+$|^\[/.test(hostname) ? `port ${port}` : hostname];
}

function compareApps(
  { subject: stack, before, after }: Period,
  { apps = [], stoppedApps = [], volumes = [] }: Plan,
  report: Report,
): void {
  const names = [before, after].flatMap(({ facts }) =>
    keysOf(facts, `${stack} app *`).map((key) => key.split(' ')[2] ?? ''),
  );
  for (const name of new Set([...names, ...apps.map((app) => app.name)])) {
    // The job of a release command is a part of its app, and the app of a database is a part of that.
    if (name.endsWith('-release-command') || volumes.some(({ database }) => database === name)) continue;
    const key = `${stack} app ${name}`;
    const hasChanged = (part: string) => before.facts.get(key + part) !== after.facts.get(key + part);
    const { change = 'unchanged', replicas, mode } = apps.find((app) => app.name === name) ?? {};
    const isRestarted = stoppedApps.some((each) => each.endsWith(name));
    let effect = hasChanged('') ? 'recreate' : 'unchanged';
    if (!hasChanged('') && (hasChanged(' replicas') || (hasChanged(' runs version') && !isRestarted)))
      effect = 'update';
    if (!before.facts.has(key)) effect = 'create';
    if (!after.facts.has(key)) effect = 'remove';
    const isAutoscaled = [before, after].some(({ facts }) => facts.has(`${key} setting autoscale`));
    // An update can be of its routes or settings alone.
    if (effect !== change && !(change === 'update' && effect === 'unchanged') && !(isAutoscaled && effect === 'update'))
      report(`${effect}s an app that it lists as ${change}`, name);
    const found = after.facts.get(`${key} replicas`);
    if (
      mode === 'replicated' &&
      change !== 'remove' &&
      !isAutoscaled &&
      found !== undefined &&
      found !== String(replicas)
    )
      report('has other replicas', `${name} has ${found}`);
  }
}

/** The plan that the CLI prints lists each name at which a changed app is then served, and each route that goes or gets another policy. */
function compareNames(
  { subject: stack, before, after }: Period,
  { apps = [], diff = [], risks = [], notices = [] }: Plan,
  report: Report,
): void {
  const printed = stackPlanLines({ apps, notices: [], seeds: [] }, (_, text) => text).join(' ');
  const listed = new Set(printed.match(/\w+:\/\/\S+/g)?.flatMap(nameOf));
  const served = namesOf(after.facts, stack);
  for (const name of served.difference(namesOf(before.facts, stack)).difference(listed))
    report('serves a name that it does not list', name);
  for (const name of new Set(
    apps.flatMap(({ urls, change }) => (change === 'remove' ? [] : urls.flatMap(nameOf))),
  ).difference(served))
    report('lists a name that is not served', name);
  for (const key of keysOf(before.facts, `${stack} app * route *`)) {
    const [, , app, , address = ''] = key.split(' ');
    const isListed =
      apps.some(({ name, change }) => name === app && ['remove', 'recreate'].includes(change)) ||
      diff.some((each) => each.app === app && each.field.startsWith('routes')) ||
      risks.some((each) => each.app === app) ||
      notices.some(({ detail }) => /admits|get back/.test(detail) && detail.includes(`${address}:80`));
    if (before.facts.get(key) !== after.facts.get(key) && !isListed)
      report('changes a route that it does not list', key);
  }
}

/** Exactly the volumes that a restore lists get another copy. */
function compareVolumes({ subject: stack, before, after, run }: Period, { volumes = [] }: Plan, report: Report): void {
  // After a fault, a failover can have replaced a copy.
  if (!run.mesh.wasHealthy(before.atMs, after.atMs)) return;
  for (const key of keysOf(before.facts, `${stack} volume * copy`)) {
    const name = key.split(' ')[2];
    const listed = volumes.find(
      (each) => each.stack === stack && (each.name === name || name?.startsWith(`${each.database}-`)),
    );
    const hasChanged = before.facts.get(key) !== after.facts.get(key);
    if (hasChanged && listed === undefined) report('replaces a volume that it does not list', key);
    if (!hasChanged && listed?.name === name) report('does not replace a volume that it lists', key);
  }
}

function compareRenamed({ subject: stack, before, after }: Period, { addresses = [] }: Plan, report: Report): void {
  const [old, now] = [namesOf(before.facts, stack), namesOf(after.facts, stack)];
  const lists = (side: 'from' | 'to', name: string) => addresses.some((each) => each[side].includes(name));
  for (const name of old.difference(now)) if (!lists('from', name)) report('drops a name that it does not list', name);
  for (const name of now.difference(old)) if (!lists('to', name)) report('serves a name that it does not list', name);
  for (const name of old.intersection(now)) if (lists('from', name)) report('keeps a name that it lists', name);
}
