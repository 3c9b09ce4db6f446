import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { agentPid } from '../agent-process.ts';
import { round } from '../results.ts';
import { bytesByHolder } from './holders.ts';

const THREADS = ['main', 'images'] as const;
/** Holders that changed by less than this are only counted in the total. */
const REPORT_MIN_BYTES = 32 * 1024;

/** Kibibytes. */
type Change = Readonly<Record<'before' | 'after' | 'more', number>>;

/** Makes a host's agent write a heap snapshot of each thread into a folder. The agent pauses for seconds and grows by about 200 MB. */
export async function snapshotHeaps(host: RealHost, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  process.kill(agentPid(host), 'SIGUSR1');
  await host.exec(process.execPath, join(import.meta.dirname, 'write-snapshots.ts'), folder);
}

/** Compares two folders from {@link snapshotHeaps}. For each thread it returns `all`, then the changed holders, largest growth first. */
export function heapGrowth(before: string, after: string): Record<string, Record<string, Change>> {
  const read = (folder: string, thread: string) => bytesByHolder(join(folder, `${thread}.heapsnapshot`));
  return Object.fromEntries(THREADS.map((thread) => [thread, changes(read(before, thread), read(after, thread))]));
}

function changes(before: ReadonlyMap<string, number>, after: ReadonlyMap<string, number>): Record<string, Change> {
  const sum = (bytes: ReadonlyMap<string, number>) => bytes.values().reduce((all, each) => all + each, 0);
  const changed = [...new Set([...before.keys(), ...after.keys()])]
    .map((holder) => [holder, change(before.get(holder) ?? 0, after.get(holder) ?? 0)] as const)
    .filter(([, { more }]) => Math.abs(more) * 1024 >= REPORT_MIN_BYTES)
    .sort(([, a], [, b]) => b.more - a.more);
  return { all: change(sum(before), sum(after)), ...Object.fromEntries(changed) };
}

const change = (beforeBytes: number, afterBytes: number): Change => ({
  before: round(beforeBytes / 1024),
  after: round(afterBytes / 1024),
  more: round((afterBytes - beforeBytes) / 1024),
});
