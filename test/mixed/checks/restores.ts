import { restores, storesOf } from '../actions/copies.ts';
import { replaces } from '../actions/volumes.ts';
import { isAccepted, kindOf, type Reply } from '../client.ts';
import type { Run } from '../run.ts';
import { adminDoes, settle } from '../settle.ts';
import { isTemporary, stacks, storeOf } from '../test-app.ts';

/** A stack without volumes has none, and a removed fork needs a new name. */
const EXPECTED = /stack-snapshots\.nothing-left|stack-backups\.was-copy/;

/** A snapshot or backup that Shoal lists. */
interface Copy {
  readonly kind: string;
  readonly id: string;
  /** Every row that was acknowledged before this time is in it. */
  readonly takenAt: string;
  /** Returns the reply, and the volumes that it replaces, as `STACK/VOLUME`. */
  restore(): Promise<{ readonly reply: Reply; readonly volumes: readonly string[] }>;
}

/** A restore may stop the users of a database in any stack, but replaces only its own data. */
const effectsOf = ({ discards }: { readonly discards: readonly string[] }) => ({ stops: ['*/*'], discards });

/** Restores some of the copies that Shoal lists, and checks their rows. Returns false if a restore never ends. */
export async function restoreCopies(run: Run, count: number): Promise<boolean> {
  const { journal, ledger, dice, world } = run;
  const scoreOf = ({ kind, id }: Copy) => dice.fraction(`restore ${count} ${kind} ${id}`);
  const copies = [...(await snapshotsOf(run)), ...(await backupsOf(run))].sort((a, b) => scoreOf(b) - scoreOf(a));
  const listedAtMs = world.nowMs();
  for (const { kind, id, takenAt, restore } of copies.slice(0, count)) {
    const { reply, volumes } = await restore();
    if (!(await settle(run))) return false;
    const { id: operation = '' } = (reply.body ?? {}) as { readonly id?: string };
    const problem = isAccepted(reply)
      ? (await run.admin().get('getOperation', { params: { operation } }))?.problem
      : reply.problem;
    // A release that crashes undoes the restore of a removed stack.
    if (problem?.code.startsWith('container-')) continue;
    if (problem !== undefined) {
      if (!EXPECTED.test(kindOf(problem)))
        journal.fail('copies restore', `${kind} ${kindOf(problem)}`, `${id}: ${problem.detail}`);
      continue;
    }
    for (const name of volumes) {
      journal.count(`${kind} restored and checked`);
      const missing = ledger.missingFromCopy(name, Date.parse(takenAt), listedAtMs, (await ledger.read(name)) ?? '');
      if (missing.length > 0)
        journal.fail(
          'copies restore',
          `${kind} lacks rows`,
          `${id} of ${name} lacks ${missing[0]} to ${missing.at(-1)}`,
        );
    }
  }
  return true;
}

/** Returns the databases that a plan asks about, because others use them. */
const sharedDatabasesIn = (errors: readonly { readonly detail: string }[] = []) =>
  errors.flatMap(({ detail }) => /--include-database ([\w/-]+)/.exec(detail)?.[1] ?? []);

async function snapshotsOf(run: Run): Promise<Copy[]> {
  const admin = run.admin();
  const copies: Copy[] = [];
  for (const { stack, volume, id, createdAt, origin } of await admin.list('listSnapshots')) {
    if (origin === 'imported' || isTemporary(stack)) continue;
    const request = { params: { stack, volume }, body: { snapshot: id } };
    const effects = effectsOf(replaces({ stack, name: volume }));
    copies.push({
      kind: 'volume snapshot',
      id,
      takenAt: createdAt,
      restore: async () => ({
        reply: await adminDoes(run, `volume restore ${stack}/${volume} ${id}`, 'restoreSnapshot', request, effects),
        // A database may have moved on to another volume.
        volumes: storeOf(volume) === volume ? [`${stack}/${volume}`] : [],
      }),
    });
  }
  for (const stack of stacks)
    for (const { id, createdAt, missing } of await admin.list('listStackSnapshots', { params: { stack } })) {
      const params = { stack, snapshot: id };
      const restore = async () => {
        const asked = await run.admin().get('planStackRestore', { params, body: {} });
        const request = { params, body: { includeDatabases: sharedDatabasesIn(asked?.errors) } };
        const plan = await run.admin().get('planStackRestore', request);
        const command = `stack restore ${stack} ${id}`;
        const reply = await adminDoes(
          run,
          command,
          'restoreStackSnapshot',
          request,
          effectsOf(restores(stack, storesOf(plan?.volumes))),
        );
        return { reply, volumes: storesOf(plan?.volumes) };
      };
      if (missing.length === 0) copies.push({ kind: 'stack snapshot', id, takenAt: createdAt, restore });
    }
  return copies;
}

async function backupsOf(run: Run): Promise<Copy[]> {
  if (!run.layout.features.includes('backups')) return [];
  const admin = run.admin();
  const complete = (await admin.list('listBackups')).flatMap(({ id, state }) => (state === 'complete' ? id : []));
  const copies: Copy[] = [];
  for (const stack of stacks)
    for (const { id, startedAt } of await admin.list('listBackups', { query: { stack } })) {
      const params = { stack };
      const restore = async () => {
        const asked = await run.admin().get('planStackBackupRestore', { params, body: { backup: id } });
        const request = { params, body: { backup: id, includeDatabases: sharedDatabasesIn(asked?.errors) } };
        const plan = await run.admin().get('planStackBackupRestore', request);
        const command = `stack restore ${stack} --backup ${id}`;
        if (plan?.mode === 'stack') run.journal.count('removed stack restored');
        const reply = await adminDoes(
          run,
          command,
          'restoreStackBackup',
          request,
          effectsOf(restores(stack, storesOf(plan?.volumes))),
        );
        return { reply, volumes: storesOf(plan?.volumes) };
      };
      if (complete.includes(id)) copies.push({ kind: 'backup', id: `${id} of ${stack}`, takenAt: startedAt, restore });
    }
  return copies;
}
