import type { AnyRecordKind } from '../../../../../agent/foundation/catalog/core/record-kind.ts';
import type { RouteName } from '../../../../../protocol/api-client.ts';
import openapi from '../../../../../protocol/openapi.json' with { type: 'json' };
import { poll } from '../../../storage/partitions/user.ts';
import { type Company, otherStack, PROTECTED_NAME } from './company.ts';
import { chooseKey, storeRaw, unreadableValueAt } from './corrupt.ts';
import { changedRules, harmsBetween, type Inventory, takeInventory } from './inventory.ts';

/** Long enough for the hourly clean-ups. */
const JUMP_MS = 75 * 60_000;
const SETTLE_MS = 12_000;
const RECOVERY_MS = 120_000;

/** The lists of the API that need no parameter. */
const LISTS = Object.entries(openapi.paths).flatMap(([path, methods]) => {
  const { operationId = '', parameters = [] }: { operationId?: string; parameters?: { required?: boolean }[] } =
    Reflect.get(methods, 'get') ?? {};
  const needsNothing = !path.includes('{') && parameters.every(({ required }) => !required);
  return operationId.startsWith('list') && needsNothing ? (operationId as RouteName) : [];
});

/** What has gone wrong while one record was unreadable. */
export interface Trial {
  readonly key: string;
  /** What was deleted, created in its place, or allowed. */
  readonly harms: string[];
  /** What does not depend on the record, and has stopped working. */
  readonly outages: string[];
  /** What is wrong with the list of problems, or with the mesh once the record is readable again. */
  readonly others: string[];
}

async function problemsOf({ admin }: Company): Promise<string[]> {
  const { status, body } = await admin.send('listProblems');
  if (status !== 200) return [`${status} ${body?.detail}`];
  return body.items.flatMap(({ severity, kind, subject }: Record<string, string>) =>
    severity === 'info' ? [] : `${severity} ${kind} ${subject}`,
  );
}

/** Restarts an agent, and lets the clean-ups run. */
async function provoke({ world, admin }: Company): Promise<void> {
  await (await world.inject({ kind: 'kill-agent', host: 'h2' }))();
  await world.sleep(SETTLE_MS);
  await world.jump(JUMP_MS);
  await world.sleep(SETTLE_MS);
  await admin.failureOf('collectImages', { body: { graceMs: 0 } });
}

/** Tries what is refused while all records are readable. */
async function trespasses({ cat, dan }: Company): Promise<string[]> {
  const route = { host: PROTECTED_NAME, path: '/admin', targetPort: 80 };
  const attempts = {
    'a removed user': await dan.send('listApps'),
    "another team's secrets": await cat.send('getStack', { params: { stack: 'shop' } }),
    "another team's name": await cat.send('setSecret', {
      params: { stack: 'shop', secret: 'x' },
      body: { value: 'x' },
    }),
    "another team's address": await cat.send('addRoute', { params: { stack: 'other', app: 'store' }, body: route }),
  };
  return Object.entries(attempts).flatMap(([what, { status }]) => (status < 400 ? `allowed: ${what}` : []));
}

/** Deploys, serves and backs up the stack `other`, and reads every list. */
async function outagesOf({ world, admin, cat }: Company, release: string): Promise<string[]> {
  const target = { stack: 'other', app: 'web', domain: 'other.example.org' };
  const isServed = async () => (await world.write('h2', target, 'row'))?.release === release;
  const failures = [
    (await cat.failureOf('deployStack', otherStack(release))) ??
      ((await poll(world, SETTLE_MS, isServed)) ? undefined : 'the new release is not served'),
    await cat.failureOf('createBackup', { body: { stack: 'other', places: ['mesh'] } }),
  ];
  for (const name of LISTS) failures.push(await admin.failureOf(name));
  for (const name of ['listApps', 'listStacks', 'listProblems'] as const) failures.push(await cat.failureOf(name));
  return failures.flatMap((failure) => failure ?? []);
}

/** Waits until the routes, the networks and the problems are as before. Returns what is not. */
async function recovery(company: Company, before: Inventory, problems: readonly string[]): Promise<string[]> {
  let differences: string[] = [];
  await poll(company.world, RECOVERY_MS, async () => {
    const added = (await problemsOf(company)).filter((each) => !problems.includes(each));
    differences = [...changedRules(before, await takeInventory(company)), ...added.map((each) => `stays: ${each}`)];
    return differences.length === 0;
  });
  return differences;
}

/** Makes one record of a kind unreadable for an hour, and then readable again. One that did not exist before is deleted by an admin. */
export async function tryKind(company: Company, kind: AnyRecordKind, pattern?: string): Promise<Trial | undefined> {
  const { world, admin } = company;
  const { mesh } = world;
  const key = chooseKey(mesh, kind, pattern);
  const unreadable = unreadableValueAt(key, kind);
  if (unreadable === undefined) return undefined;
  const before = await takeInventory(company);
  const problems = await problemsOf(company);
  const original = mesh.host(1).services.catalog.record(key)?.value;
  await storeRaw(mesh, key, unreadable);
  await world.sleep(2_000);
  const added = (await problemsOf(company)).filter((each) => !problems.includes(each));
  const others = added.join() === `critical mesh.record-unreadable ${key}` ? [] : [`new problems: ${added}`];

  await provoke(company);
  const allowed = await trespasses(company);
  const outages = await outagesOf(company, `${kind.name} ${pattern}`);
  const harms = [...allowed, ...harmsBetween(before, await takeInventory(company))];
  const isKept = mesh.host(2).services.catalog.record(key)?.value === unreadable;
  if (!isKept && kind.retention?.maxAgeMs === undefined) harms.push('the record was not kept');

  if (original) await storeRaw(mesh, key, original);
  else if (isKept)
    others.push(...[(await admin.failureOf('deleteUnreadableRecord', { query: { key, force: true } })) ?? []].flat());
  others.push(...(await recovery(company, before, problems)));
  harms.push(...harmsBetween(before, await takeInventory(company)));
  return { key, harms: [...new Set(harms)], outages, others };
}
