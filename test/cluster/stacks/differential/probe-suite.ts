import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { chmod, cp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { RealCluster } from '../../../framework/real-cluster.ts';

const STACKS = join(import.meta.dirname, 'stacks');
const IMAGES = ['plain', 'configured'];
export const RECORDING = join(import.meta.dirname, 'recording.json');

export const stackNames = readdirSync(STACKS).filter((name) => existsSync(join(STACKS, name, 'compose.yaml')));

type Phase = 'up' | 'update' | 'down';
/** What containers have seen, by `SERVICE.RUN NAME`. */
export type Observations = Readonly<Record<string, string>>;
/** The observations that each phase added. */
export type StackResult = Partial<Record<Phase, Observations>>;

export interface Recording {
  readonly compose: string;
  readonly engine: string;
  readonly probesHash: string;
  readonly stacks: Readonly<Record<string, StackResult>>;
}

/** Docker Compose or Shoal. */
export interface Platform {
  /** Deploys or removes the stack. `prefix` runs a command in the stack's directory, with its variables. */
  perform(phase: Phase, prefix: readonly string[]): Promise<unknown>;
  /** Waits until the containers have made the observations of a phase. */
  settle(phase: Phase, read: () => Observations): Promise<unknown>;
}

/** Hashes the files of the suite, to detect a recording that is out of date. */
export function hashProbes(): string {
  const files = readdirSync(STACKS, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
  return paths.reduce((hash, path) => hash.update(readFileSync(path)), createHash('sha256')).digest('hex');
}

/** Builds the images of the probes, and loads them into every engine. */
export async function loadProbeImages(cluster: RealCluster): Promise<void> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-probes-'));
  const [builder, archive] = [cluster.host(1), join(folder.path, 'images.tar')];
  const tagOf = (target: string) => `probe-${target}:1`;
  for (const target of IMAGES)
    await builder.exec('docker', 'build', '--network=none', '--target', target, '--tag', tagOf(target), STACKS);
  await builder.exec('docker', 'save', '--output', archive, ...IMAGES.map(tagOf));
  await Promise.all(cluster.hosts.slice(1).map((host) => host.exec('docker', 'load', '--input', archive)));
}

function readObservations(path: string): Observations {
  const lines = [...readFileSync(path, 'utf8').matchAll(/^(.*?)=(.*)\n/gm)];
  return Object.fromEntries(lines.map(([, key = '', value = '']) => [key, value]).sort());
}

/** Takes a copy of a stack through its phases, and returns what its containers saw. */
export async function probeStack(name: string, platform: Platform): Promise<StackResult> {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'shoal-probes-'));
  // All hosts share /dev/shm, and a mount below /dev does not pin a service to a host.
  await using journal = await mkdtempDisposable('/dev/shm/shoal-probes-');
  const [directory, observations] = [join(copy.path, name), join(journal.path, 'observations')];
  await cp(STACKS, copy.path, { recursive: true });
  await writeFile(observations, '');
  await Promise.all([chmod(journal.path, 0o777), chmod(observations, 0o666)]);
  const read = () => readObservations(observations);
  const result: StackResult = {};
  for (const phase of ['up', 'update', 'down'] as const) {
    const script = join(directory, `before-${phase}.sh`);
    if (existsSync(script)) await promisify(execFile)('sh', ['-e', script], { cwd: directory });
    else if (phase === 'update') continue;
    await platform.perform(phase, ['env', '--chdir', directory, `JOURNAL=${journal.path}`]);
    await writeFile(join(journal.path, phase), '');
    await platform.settle(phase, read);
    const earlier = allOf(result);
    result[phase] = Object.fromEntries(Object.entries(read()).filter(([key]) => !(key in earlier)));
  }
  return result;
}

export const allOf = ({ up, update, down }: StackResult): Observations => ({ ...up, ...update, ...down });
