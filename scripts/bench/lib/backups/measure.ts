import { readdirSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { itemsOf } from '../../../../test/framework/deploys.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { agentPid, rssBytesOf } from '../agent-process.ts';
import { round, waitForIdle } from '../results.ts';

const SAMPLE_MS = 250;

/** Returns the memory of all restic processes. That of a release is started by its loader, and has another name. */
function resticBytes(): number {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.reduce((sum, pid) => {
    try {
      return readFileSync(`/proc/${pid}/comm`, 'utf8') === 'restic\n' ? sum + rssBytesOf(Number(pid)) : sum;
    } catch {
      // It has ended.
      return sum;
    }
  }, 0);
}

/** Runs a command on a quiet host. Returns its duration, and the peak memory of that host's agent and restic together. */
export async function measure(host: RealHost, ...command: string[]) {
  await host.exec('sync');
  await waitForIdle();
  const pid = agentPid(host);
  let peakBytes = 0;
  using _sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, rssBytesOf(pid) + resticBytes());
  }, SAMPLE_MS);
  const startedAtMs = Date.now();
  const startMs = performance.now();
  await host.exec(...command);
  return { startedAtMs, ms: round(performance.now() - startMs), peakMib: round(peakBytes / 1024 ** 2) };
}

/** Takes a backup of a stack in the mesh. */
export async function measureBackup(host: RealHost, stack: string) {
  const measured = await measure(host, 'shoal', 'backup', 'create', stack);
  const [backup] = (await itemsOf<Backup>(host, `/v1/backups?stack=${stack}`)).filter(
    ({ cause }) => cause === 'manual',
  );
  if (backup?.state !== 'complete') throw new Error(`the backup of ${stack} is not complete`);
  return { ...measured, addedMb: round(backup.addedBytes / 1e6, 1), pauseMs: backup.pausedMs ?? 0 };
}

/** Creates a plain restic repository on the disk of the hosts. `restic` is the shell command that uses it. */
export async function plainRepository(host: RealHost) {
  const folder = await mkdtempDisposable('/var/tmp/shoal-bench-');
  const restic = `RESTIC_PASSWORD=bench restic --quiet --repo ${folder.path}/repository --cache-dir ${folder.path}/cache`;
  await host.exec('sh', '-c', `${restic} init`);
  return { restic, out: `${folder.path}/out`, [Symbol.asyncDispose]: () => folder.remove() };
}

export const compared = <T extends { readonly ms: number }>(shoal: T, plain: { readonly ms: number }) => ({
  ...shoal,
  plainMs: plain.ms,
  overPlain: round(shoal.ms / plain.ms, 2),
});
