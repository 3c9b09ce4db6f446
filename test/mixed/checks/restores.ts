import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import { flags } from '../actions/action.ts';
import { planRestore, storesOf } from '../actions/backups.ts';
import { isAccepted, kindOf } from '../client.ts';
import type { Run } from '../run.ts';
import { adminDoes, settle } from '../settle.ts';
import { stacks, TEAM_DOMAIN } from '../test-app.ts';
import { followedVolumes, watchRestore } from './restored-data.ts';

/** A removed fork needs a new name, and a database cannot take that of an ordinary app. */
const EXPECTED = /was-copy|app-in-the-way/;

type StackBackup = Backup & { readonly stack: string };

async function completeBackups(run: Run): Promise<StackBackup[]> {
  const admin = run.admin();
  const backups: StackBackup[] = [];
  // That of an empty stack has nothing to restore.
  for (const stack of stacks)
    for (const backup of await admin.list('listBackups', { query: { stack } }))
      if (backup.stack === stack && backup.state === 'complete' && (backup.deploy || backup.volumes.length > 0))
        backups.push({ ...backup, stack });
  return backups;
}

/** Restores some of the listed backups, and undoes some of those restores. Returns false if one never ends. */
export async function restoreBackups(run: Run, count: number): Promise<boolean> {
  const { dice, world } = run;
  const scoreOf = ({ stack, id }: StackBackup) => dice.fraction(`restore ${count} ${stack} ${id}`);
  const listed = (await completeBackups(run)).sort((a, b) => scoreOf(b) - scoreOf(a));
  const listedAtMs = world.nowMs();
  for (const backup of listed.slice(0, count)) {
    // Retention may have deleted it.
    const known = (await completeBackups(run)).map(({ id }) => id);
    if (!known.includes(backup.id)) continue;
    const startMs = world.nowMs();
    if (!(await restore(run, backup, Date.parse(backup.takenAt), listedAtMs))) return false;
    const replaced = (await completeBackups(run)).find(({ id, cause }) => cause === 'restore' && !known.includes(id));
    if (replaced === undefined || !dice.chance(`undo ${backup.id}`, 0.3)) continue;
    run.journal.count('restore undone');
    if (!(await restore(run, replaced, startMs, startMs))) return false;
  }
  return true;
}

/** Restores a backup from one of its places, and expects every row from before `takenAtMs`. */
async function restore(run: Run, backup: StackBackup, takenAtMs: number, listedAtMs: number): Promise<boolean> {
  const { journal, ledger, dice } = run;
  const { stack, id, cause, places } = backup;
  const place = dice.pick(`place of ${id}`, places);
  const isRemoved = (await run.admin().get('getStack', { params: { stack } })) === undefined;
  // These have only some volumes on purpose, and the others may be gone by now.
  const allowMissing = backup.only !== undefined || cause === 'restore' || cause === 'upload';
  const { request, plan } = await planRestore(run.admin(), stack, {
    backup: id,
    place,
    allowShared: true,
    allowMissing,
  });
  const checkResult = await watchRestore(run, stack, plan);
  const command = `restore ${stack} --backup ${id} --from ${place} --allow-shared${flags({ 'allow-missing': allowMissing })}`;
  // It may stop the users of a database in any stack.
  const reply = await adminDoes(run, command, 'restoreStack', request, {
    stops: ['*/*'],
    discards: storesOf(plan),
    plan,
  });
  if (!(await settle(run))) return false;
  const { id: operation = '' } = reply.body ?? {};
  const { problem } =
    (isAccepted(reply) && (await run.admin().get('getOperation', { params: { operation } }))) || reply;
  await checkResult(operation);
  if (problem && /database-unknown/.test(kindOf(problem)) && (await predatesAdoption(run, backup))) return true;
  // The stack's team has owned a domain of the backup's routes, and no longer does.
  if (problem && /need-in-copy/.test(kindOf(problem)) && (await namesForeignDomain(run, stack, problem.detail)))
    return true;
  // With fewer than three members, a highly available database is restored as a single server.
  if (problem && /ha\.needs-hosts/.test(kindOf(problem)) && run.members.length < 3) return true;
  // The backup may have a release that crashes.
  if (problem !== undefined && !problem.code.startsWith('container-') && !EXPECTED.test(kindOf(problem)))
    journal.fail('backups restore', kindOf(problem), `${id} of ${stack}: ${problem.detail}`);
  if (problem !== undefined || cause === 'upload') return true;
  if (isRemoved) journal.count('removed stack restored');
  for (const { store } of followedVolumes(plan)) {
    journal.count(`backup in ${place === 'mesh' ? 'the mesh' : 'a target'} restored and checked`);
    if (backup.isDefault && cause === 'schedule') journal.count('daily backup restored and checked');
    const missing = await ledger.missingFromCopy(store, takenAtMs, listedAtMs, (await ledger.read(store)) ?? '');
    if (missing.length > 0)
      journal.fail('backups restore', 'rows are missing', `${id} of ${store} lacks ${missing[0]} to ${missing.at(-1)}`);
  }
  return true;
}

async function namesForeignDomain(run: Run, stack: string, detail: string): Promise<boolean> {
  const teams = await run.admin().list('listTeams');
  const { owned = [] } =
    teams.find((team) => team.owned.some((each) => each.kind === 'stack' && each.name === stack)) ?? {};
  return detail.includes(`domain=www.${TEAM_DOMAIN}`) && owned.every((each) => each.name !== TEAM_DOMAIN);
}

/** A backup from before `shoal db adopt` does not have the database's login, so it is restored only with `--as` or `--into`. */
async function predatesAdoption(run: Run, { stack, volumes }: StackBackup): Promise<boolean> {
  const databases = await run.admin().list('listDatabases', { query: { stack } });
  const plain = volumes.flatMap(({ name, database }) => (database === undefined ? name : []));
  return databases.some(({ isAdopted, volume }) => isAdopted && plain.includes(volume));
}
