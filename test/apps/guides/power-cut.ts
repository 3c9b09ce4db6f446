import assert from 'node:assert/strict';
import { needsAttention } from '../../../protocol/health/problem-kinds.ts';
import type { DatabaseStats } from '../../../protocol/schemas/data/database.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import type { Reader } from './reader.ts';
import type { Site } from './site.ts';
import { eventually, keepOrdering, page } from './visitor.ts';

/** Orders that must succeed in a row before an outage counts as over. */
const STEADY_ORDERS = 30;
/** The end of an alert is reported two minutes later, so another e-mail would arrive within this time. */
const QUIET_MS = 150_000;

type Orders = ReturnType<typeof keepOrdering>['orders'];

/** Finds the host of a database's primary in the output of `shoal ps`. */
export const primaryHostIn = (output: string): string =>
  /^(?=.*\bprimary\b)\S+ +(\S+)/m.exec(output)?.[1] ?? assert.fail(`it names no primary:\n${output}`);

const subjectsOf = (site: Site) => site.smtp.mails.map(({ subject }) => subject);

/** Waits for the e-mail with an index, and adds it to the transcript. */
export async function readMail(site: Site, reader: Reader, index: number) {
  const mail = await eventually('an e-mail', async () => site.smtp.mails[index] ?? assert.fail('none has arrived'));
  reader.transcript.push(`Subject: ${mail.subject}\n${mail.text}`);
  return mail;
}

/** Checks that there are `count` e-mails, for as long as the end of a short alert would take to be reported. */
export async function assertQuiet(site: Site, count: number): Promise<void> {
  const endMs = Date.now() + QUIET_MS;
  await eventually('a quiet time', async () => assert(Date.now() > endMs || site.smtp.mails.length > count));
  assert.equal(site.smtp.mails.length, count, JSON.stringify(site.smtp.mails, undefined, 2));
}

/** Waits until visitors can write, and returns the orders that they have sent since a time. */
async function steadySince(orders: Orders, sinceMs: number): Promise<Orders> {
  const later = () => orders.filter(({ sentAtMs }) => sentAtMs > sinceMs);
  await eventually('visitors to write', async () => {
    const latest = later().slice(-STEADY_ORDERS);
    assert.equal(latest.filter(({ id }) => id !== undefined).length, STEADY_ORDERS);
  });
  return later();
}

async function assertStored(site: Site, ids: readonly (string | undefined)[]): Promise<void> {
  const stored = new Set(await page<string[]>(site, '/orders'));
  const lost = ids.filter((id) => id !== undefined && !stored.has(id));
  assert.deepEqual(lost, [], 'acknowledged orders were lost');
}

const idsOf = (orders: Orders) => orders.map(({ id }) => id);

/** Cuts the power of a database's primary while visitors order. They must write again and lose nothing, and an e-mail must say what happened. */
export async function cutPowerUnderLoad(site: Site, reader: Reader, host: string, database: string): Promise<void> {
  const mailCount = site.smtp.mails.length;
  await using visitors = keepOrdering(site);
  assert(!idsOf(await steadySince(visitors.orders, 0)).includes(undefined), 'orders failed before the power cut');
  const cutAtMs = Date.now();
  await site.cutPower(host);
  const later = await steadySince(visitors.orders, Date.now());
  await visitors.stop();
  await assertStored(site, idsOf(visitors.orders));

  const secondsOf = (atMs = cutAtMs) => ((atMs - cutAtMs) / 1_000).toFixed(0);
  const [first, last] = [later.find(({ id }) => id !== undefined), later.findLast(({ id }) => id === undefined)];
  reader.note(
    `first write ${secondsOf(first?.endedAtMs)} s after the power cut; last failed one sent after ${secondsOf(last?.sentAtMs)} s`,
  );
  const mail = await readMail(site, reader, mailCount);
  assert(mail.subject.includes(`Host ${host} was lost`), subjectsOf(site).join('\n'));
  assert(mail.text.includes(database), mail.text);
}

/** Waits until a highly available database has a primary and two synchronous standbys. */
export function waitForReplicas(site: Site, database: string): Promise<void> {
  return eventually('three replicas', async () => {
    const { stats }: { stats: DatabaseStats } = JSON.parse(await site.inspect(`shoal db show ${database} --json`));
    assert.deepEqual(stats.replicas.map(({ role }) => role).sort(), ['primary', 'synchronous', 'synchronous']);
  });
}

/** Turns a lost host on while visitors order. Its replica must become a standby, no order may be lost, and one e-mail must end the alert. */
export async function returnHost(site: Site, reader: Reader, host: string, database: string): Promise<void> {
  const [mailCount, before] = [site.smtp.mails.length, await page<string[]>(site, '/orders')];
  await using visitors = keepOrdering(site);
  await site.restorePower(host);
  await waitForReplicas(site, database);
  await steadySince(visitors.orders, Date.now());
  await visitors.stop();
  const ids = idsOf(visitors.orders);
  await assertStored(site, [...before, ...ids]);
  reader.note(`${ids.filter((id) => id === undefined).length} of ${ids.length} orders failed while the host returned`);

  const { subject } = await readMail(site, reader, mailCount);
  assert(subject.endsWith(`Resolved: host ${host} is back`), subject);
  const { problems }: { problems: HealthProblem[] } = JSON.parse(await site.inspect('shoal status --json'));
  // A failover stays in the list for an hour.
  const left = problems.filter((problem) => needsAttention(problem) && problem.kind !== 'volume.failed-over');
  assert.deepEqual(left, []);
  assert.equal(site.smtp.mails.length, mailCount + 1, subjectsOf(site).join('\n'));
}
