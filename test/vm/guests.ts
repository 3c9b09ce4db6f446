import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { glob, mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const SCRIPTS = resolve(import.meta.dirname, '../../scripts');
const VM = join(SCRIPTS, 'vm');

export const GUESTS = ['v1', 'v2'] as const;
export type Guest = (typeof GUESTS)[number];
export const ADDRESS = { v1: '10.77.0.11', v2: '10.77.0.12' };

const isKeeping = () => process.env.SHOAL_VM_KEEP === '1';

function run(args: readonly string[], input?: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(VM, args, (error, out, err) =>
      error ? reject(new Error(`${args.join(' ')} exited with ${error.code}\n${out}${err}`)) : resolve(out.trim()),
    );
    // The exit code explains a closed pipe better.
    child.stdin?.on('error', () => {}).end(input);
  });
}

/** Runs `scripts/vm` and returns its trimmed output. @throws Error if it fails */
export const vm = (...args: string[]) => run(args);

/** Runs a line in a guest's root shell. */
export const on = (guest: Guest, line: string) => vm('exec', guest, `set -e; ${line}`);

export const onAll = (line: string) => Promise.all(GUESTS.map((guest) => on(guest, line)));

/** Runs the CLI outside, against v1. Only `line` is split into words. */
export const shoal = (line: string, ...more: string[]) => vm('shoal', ...line.split(' '), ...more);

/** Starts a program outside the guests, and collects the lines of its output. */
export function startClient(...command: string[]) {
  const child = spawn(VM, ['outside', ...command], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines: string[] = [];
  createInterface(child.stdout).on('line', (line) => lines.push(line));
  const closed = once(child, 'close');
  async function stop(): Promise<void> {
    child.kill();
    await closed;
  }
  return { input: child.stdin, lines, stop, [Symbol.asyncDispose]: stop };
}

/** Boots new guests. With `SHOAL_VM_KEEP=1`, it uses those that exist. */
export async function startGuests(count: 1 | 2 = 2, memoryMib = 2048): Promise<void> {
  await removeGuests();
  const env = { ...process.env, SHOAL_VM_GUESTS: String(count), SHOAL_VM_MEMORY: String(memoryMib) };
  const [exitCode] = await once(spawn(VM, ['up'], { env, stdio: ['ignore', 'inherit', 'inherit'] }), 'exit');
  if (exitCode !== 0) throw new Error(`scripts/vm up exited with ${exitCode}`);
  await Promise.all(GUESTS.slice(0, count).map((guest) => on(guest, 'ufw allow 22/tcp; ufw --force enable')));
}

/** Removes the guests, unless `SHOAL_VM_KEEP=1` is set. */
export async function removeGuests(): Promise<void> {
  if (!isKeeping()) await vm('down');
}

/** Builds a release from the working tree, installs it on v1, and returns the installer's output. */
export async function install(joinToken?: string): Promise<string> {
  await using out = await mkdtempDisposable(join(tmpdir(), 'shoal-release-'));
  await promisify(execFile)(join(SCRIPTS, 'package'), ['--fast', '--target', 'linux-x64', '--out', out.path]);
  for await (const archive of glob(join(out.path, '*.tar.gz')))
    await run(['exec', 'v1', 'cat >release.tar.gz'], await readFile(archive));
  // The archive saves the time to pack the release again. An emulated agent can take over two minutes to start.
  const settings = 'INSTALL_SHOAL_ARCHIVE=~/release.tar.gz INSTALL_SHOAL_READY_SECONDS=600';
  const line = `tar -xf release.tar.gz && ${settings} shoal-*/install.sh`;
  return run(['exec', 'v1', joinToken ? `${line} --join` : line], Buffer.from(joinToken ?? ''));
}

/** Creates a mesh on v1, and returns the installer's output. */
export async function installFirstHost(): Promise<string> {
  const output = await install();
  await shoal('image upstream set docker.io --url http://registry.test:5000');
  return output;
}

/** Pastes the line from `shoal host add` into v2, and returns its output. */
export const joinSecondHost = async () => on('v2', await shoal('host add'));
