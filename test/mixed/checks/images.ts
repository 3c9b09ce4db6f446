import type { Doubt, Run } from '../run.ts';
import { adminDoes, settle } from '../settle.ts';

const collect = (run: Run) => adminDoes(run, 'image gc --grace 0s', 'collectImages', { body: { graceMs: 0 } });

async function storedDigests(run: Run): Promise<Set<string>> {
  const admin = run.admin();
  const digests = new Set<string>();
  for (const { name: repository } of await admin.list('listRepositories'))
    for (const { digest } of await admin.list('listImages', { params: { repository } })) digests.add(digest);
  return digests;
}

/** Collects all garbage in a settled mesh, and checks that no rollback has lost an image. Returns false if the run cannot go on. */
export async function checkCollection(run: Run): Promise<boolean> {
  if (!run.layout.features.some((feature) => feature === 'git' || feature === 'images')) return true;
  const admin = run.admin();
  const needs: unknown[] = [];
  for (const { name: stack } of await admin.list('listStacks'))
    for (const { number: to, isRetained } of (await admin.send('getStack', { params: { stack } })).body?.deploys ?? [])
      if (isRetained) needs.push((await admin.send('planStackRollback', { params: { stack }, body: { to } })).body);
  for (const { stack, name: app } of await admin.list('listApps'))
    needs.push(await admin.list('listVersions', { params: { stack, app } }));
  const before = await storedDigests(run);
  await collect(run);
  if (!(await settle(run))) return false;
  for (const digest of before.difference(await storedDigests(run))) {
    // A plan may shorten a digest.
    const need = needs.map((each) => JSON.stringify(each ?? '')).find((text) => text.includes(digest.slice(0, 19)));
    if (need !== undefined) run.journal.fail('images stay', 'a rollback lacks its image', `${digest} of ${need}`);
  }
  return true;
}

/** Collects all garbage after the stacks are gone, and reports an image that one of them has built. */
export async function leftoverImage(run: Run): Promise<Doubt | undefined> {
  const find = async () =>
    // Users push and build only into other repositories.
    (await run.admin().list('listRepositories')).find(
      ({ name, tags, retention }) => name.endsWith('/web') && tags > 0 && retention === undefined,
    );
  if ((await find()) === undefined) return undefined;
  await collect(run);
  await settle(run);
  const left = await find();
  return left && { kind: 'image of a stack', detail: JSON.stringify(left) };
}
