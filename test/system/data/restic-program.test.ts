import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CHANNELS, runFiles } from '../../../agent/data/backups/places/restic/run-files.ts';
import type { Repository } from '../../../protocol/schemas/data/backup-target.ts';

let repository: string;
beforeAll(() => {
  repository = mkdtempSync(join(tmpdir(), 'shoal-restic-'));
});
afterAll(() => rmSync(repository, { recursive: true }));

/** Runs the program of a restic container with a folder in the place of `/work`, and plays the agent's side of its sockets. */
async function startRestic(...args: string[]) {
  const work = mkdtempSync(join(tmpdir(), 'shoal-work-'));
  onTestFinished(() => rmSync(work, { recursive: true }));
  mkdirSync(join(work, 'tmp'));
  for (const [name, content] of Object.entries(
    runFiles({ address: repository, passphrase: 'secret' } as Repository, {}),
  ))
    writeFileSync(join(work, name), content.replace('cd /tmp', 'cd /work/tmp').replaceAll('/work/', `${work}/`));
  const connections = CHANNELS.map(async (name): Promise<Socket> => {
    const server = createServer().listen(join(work, name));
    onTestFinished(() => void server.close());
    return (await once(server, 'connection'))[0];
  });
  // The program ends with `kill -1`, which must reach only its own processes.
  const child = spawn('unshare', ['--pid', '--fork', '--kill-child', 'sh', join(work, 'run'), '--no-cache', ...args]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  const [stdin, stdout, stderr, alive] = (await Promise.all(connections)) as [Socket, Socket, Socket, Socket];
  const result = Promise.all([exited, text(stdout), text(stderr)]).then(([[status], output, errors]) => ({
    status,
    output,
    errors,
  }));
  return { stdin, alive, result };
}

async function restic(args: string, input = '') {
  const { stdin, result } = await startRestic(...args.split(' '));
  stdin.end(input);
  return result;
}

it('passes on the errors and the exit code', async () => {
  const { status, errors } = await restic('snapshots');
  expect([status > 0, errors]).toEqual([true, expect.stringContaining('unable to open config file')]);
});

it('passes on the input and the output', async () => {
  await restic('init');
  await restic('backup --stdin', 'orders');
  expect(await restic('dump latest stdin')).toEqual({ status: 0, output: 'orders', errors: '' });
});

it('interrupts restic when the agent is gone, so that it removes its lock', async () => {
  const locks = () => readdirSync(join(repository, 'locks')).filter((name) => /^[0-9a-f]{64}$/.test(name));
  const { stdin, alive, result } = await startRestic('backup', '--stdin');
  // This is more than the pipes hold, so the write ends only once the backup runs.
  await new Promise((resolve) => stdin.on('error', () => {}).write(Buffer.alloc(8 * 2 ** 20), resolve));
  expect(locks()).toHaveLength(1);
  alive.destroy();
  expect((await result).status).not.toBe(0);
  expect(locks()).toEqual([]);
});
