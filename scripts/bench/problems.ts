import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../../protocol/schemas/foundation/host.ts';
import { PROBATION_MS } from '../../protocol/stacks/deploy-history.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { FAULTS, type Fault } from './lib/problems/faults.ts';
import { composeFile, startTestbed } from './lib/problems/testbed.ts';
import { type Labels, type Listed, listProblems, openViews } from './lib/problems/views.ts';
import { startVisitors, visit } from './lib/problems/visitors.ts';
import { chosenParts, round, table, writeResults } from './lib/results.ts';

/**
 * Breaks stacks in different ways while they have visitors, and measures the time until a webhook gets the first alert. It then
 * compares every view with the problems that the API of h1 lists, which are also those of the console's home page. Each fault has
 * its own stack. The faults of stacks run together, and then those of hosts in turn.
 */
const ALERT_WAIT_MS = 90_000;
const STAGGER_MS = 1_000;
const READINGS_MAX = 3;
/** This stack is not broken, so each alert about it is false. */
const CONTROL = 'control';

const parts = chosenParts(FAULTS.map(({ name }) => name));
const faults = FAULTS.filter(({ name }) => parts.includes(name));

await using cleanup = new AsyncDisposableStack();
const testbed = await startTestbed(cleanup);
const { cluster, received } = testbed;
const readViews = await openViews(cleanup, cluster);

const withEffects = (problems: readonly Listed[]) => problems.flatMap((problem) => [problem, ...problem.effects]);
/** Numbers, such as an error rate, change between two readings, and the CLI wraps lines. */
const wordsOf = (text: string) => text.replace(/[^a-z]/gi, '');

async function untilServed(stack: string): Promise<void> {
  for (const host of cluster.hosts) await waitFor(`${stack} through ${host.name}`, () => visit(host, stack));
}

async function setUp({ name, services, host = 1, isFromGit }: Omit<Fault, 'inject'>): Promise<void> {
  await (isFromGit ? testbed.deployFromGit : testbed.deploy)(name, composeFile(name, services, `h${host}`));
  await untilServed(name);
}

/** Returns the problems of a fault, the state of its stack, and the views that list something else. */
async function compareViews({ name, host, stopsAgent }: Fault) {
  const isAbout = ({ stack, hostName }: Labels) => stack === name || (!stack && hostName === `h${host}`);
  const keysOf = (list: readonly Labels[]) =>
    [...new Set(list.filter(isAbout).map(({ kind, severity, app = '' }) => `${kind} ${severity} ${app}`))]
      .sort()
      .join();
  let views = await readViews();
  for (let count = 1; count < READINGS_MAX && keysOf(views.before) !== keysOf(views.after); count++)
    views = await readViews();
  const problems = views.before.filter(isAbout);
  const differing: Record<string, unknown> = {};
  for (const { view, list } of views.lists) {
    const keys = list ? keysOf(list) : 'no answer';
    // The gauge has a series for each effect too.
    const expected = keysOf(view === 'prometheus' ? withEffects(views.before) : problems);
    if (keys !== expected && !(stopsAgent && view === `h${host}`)) differing[view] = keys;
  }
  if (!problems.every(({ detail }) => wordsOf(views.mcp).includes(wordsOf(detail)))) differing.mcp = views.mcp;
  return { problems, differing, state: views.stacks.find((stack) => stack.name === name)?.health ?? 'missing' };
}

async function measure(fault: Fault) {
  const { name, host } = fault;
  const hostId = host && (await testbed.call<Host>('GET', `/v1/hosts/h${host}`)).id;
  await untilServed(name);
  using visitors = startVisitors(cluster.hosts, name);
  const earlier = received.length;
  await fault.inject(testbed, name);
  const startMs = performance.now();
  const firstAlert = () =>
    received.slice(earlier).find((each) => each.stack === name || (host && !each.stack && each.hostId === hostId));
  const alert = await waitFor('an alert', firstAlert, ALERT_WAIT_MS).catch(() => undefined);
  const { problems, differing, state } = await compareViews(fault);
  const failedPercent = visitors.failedPercent();
  if (!withEffects(problems).some(({ kind }) => kind === alert?.kind)) differing.webhook = alert?.kind ?? 'no alert';
  if (failedPercent === 0 ? state === 'down' : state === 'healthy') differing.state = state;
  await fault.repair?.(testbed);
  const alertSeconds = alert && round((alert.atMs - startMs) / 1_000);
  console.error(`${name}: ${alert ? `${alert.kind} after ${alertSeconds} s` : 'no alert'}`, differing);
  return { name, alertSeconds, alertKind: alert?.kind, failedPercent, state, differing, problems };
}

const { ofStacks = [], ofHosts = [] } = Object.groupBy(faults, ({ host }) => (host ? 'ofHosts' : 'ofStacks'));
await Promise.all(ofStacks.map(setUp));
// A crash soon after a deploy would count as a failure of that deploy.
await Promise.all([delay(PROBATION_MS), ...[...ofHosts, { name: CONTROL }].map(setUp)]);
const controlVisitors = cleanup.use(startVisitors(cluster.hosts, CONTROL));
const problemsBefore = await listProblems(cluster);
const results = await Promise.all(ofStacks.map((fault, index) => delay(index * STAGGER_MS).then(() => measure(fault))));
const falseAlerts = received.filter(({ stack }) => stack === CONTROL);
controlVisitors[Symbol.dispose]();
for (const fault of ofHosts) results.push(await measure(fault));

writeResults('problems', { problemsBefore, falseAlerts, faults: results, received });
const rows = results.map(({ name, alertSeconds = 'none', failedPercent, state, differing }) => [
  name,
  { alertSeconds, failedPercent, state, 'views that differ': Object.keys(differing).join() || 'none' },
]);
table('fault', Object.fromEntries(rows));
table('without a fault', { count: { problems: problemsBefore.length, alerts: falseAlerts.length } });
