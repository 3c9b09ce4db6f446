import type { RestorePlan } from '../../../protocol/schemas/data/backups/restore.ts';
import { BACKED_UP_LOG, rowsOfLog } from '../../framework/simulated-wal.ts';
import type { Run } from '../run.ts';
import { DATABASE, storeOf } from '../test-app.ts';

/** The file to which apps append their rows. */
export const ROWS_PATH = '/rows';

/** Returns the volumes of a plan that the ledger follows. It leaves out those that a database has retired, and the databases that a fork has renamed. */
export const followedVolumes = (plan: RestorePlan | undefined) =>
  (plan?.volumes ?? []).flatMap((volume) =>
    volume.database === DATABASE || storeOf(volume.name) === volume.name
      ? { ...volume, store: `${volume.stack}/${storeOf(volume.name)}` }
      : [],
  );

/** Reads the rows of each volume, as the backup has them and as they are now. */
async function readVolumes(run: Run, stack: string, plan: RestorePlan | undefined) {
  const volumes: { readonly store: string; readonly saved: string; readonly before: string }[] = [];
  for (const { store, stack: owner, name, database } of followedVolumes(plan)) {
    const download = async (path: string) => {
      const query = { stack, volume: owner === stack ? name : `${owner}/${name}`, path };
      const { file } = await run.admin().send('downloadBackupFile', { params: { backup: plan?.backup ?? '' }, query });
      return file && Buffer.from(file).toString();
    };
    // An online backup has its newest rows only in its log.
    const log = database && (await download(`/${BACKED_UP_LOG}`));
    const saved = log ? rowsOfLog(log) : await download(ROWS_PATH);
    const before = (await run.ledger.read(store)) ?? '';
    if (saved !== undefined) volumes.push({ store, saved, before });
  }
  return volumes;
}

/** Visitors go on writing, so new rows may follow those of the backup. */
function isRestored(now: string, saved: string, before: string): boolean {
  const [next] = now.slice(saved.length).split('\n');
  return now.startsWith(saved) && !(next && before.split('\n').includes(next));
}

/**
 * Notes the data before a restore in place. The result follows that restore. If it succeeds, every volume must have exactly the file that
 * can be downloaded from the backup. Otherwise all of them must have it, or none may have changed.
 */
export async function watchRestore(run: Run, stack: string, plan: RestorePlan | undefined) {
  const { world, mesh, permits, journal, ledger } = run;
  const startMs = world.nowMs();
  const volumes = mesh.isHealthy ? await readVolumes(run, stack, plan) : [];
  return async (operation: string): Promise<void> => {
    if (volumes.length === 0) return;
    do await world.sleep(500);
    while (!mesh.isSettled);
    const { state } = (await run.admin().get('getOperation', { params: { operation } })) ?? {};
    const found = await Promise.all(
      volumes.map(async (volume) => ({ ...volume, now: (await ledger.read(volume.store)) ?? '' })),
    );
    const failovers = await run.admin().list('listEvents', { query: { kind: 'volume.failed-over' } });
    const hasRival = found.some(({ store }) => permits.find('discard', store, startMs).length > 1);
    if (state === undefined || hasRival || failovers.length > 0 || run.lost.size > 0 || !mesh.isSettled) return;
    const isDone = state === 'succeeded';
    journal.count(`data compared after a restore that ${isDone ? 'is done' : 'has failed'}`);
    const stale = found.find(({ now, saved, before }) => !isRestored(now, saved, before));
    if (stale === undefined || (!isDone && found.every(({ now, before }) => now.startsWith(before)))) return;
    const detail = `${operation} has ${state}, and ${stale.store} does not have the rows of ${plan?.backup}`;
    journal.fail('a restore is all or nothing', isDone ? 'done with other data' : 'partly restored', detail);
  };
}
