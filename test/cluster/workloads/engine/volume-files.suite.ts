import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { BriefPauses } from '../../../../agent/foundation/docker/brief-pauses.ts';
import { DockerEngine } from '../../../../agent/foundation/docker/dockerode/docker-engine.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { RsyncVolumeFiles } from '../../../../agent/storage/volumes/rsync/rsync-volume-files.ts';
import { formatTicket, newTicket } from '../../../../agent/storage/volumes/rsync/ticket.ts';
import type { RealHost } from './real-host.ts';

const MiB = 1024 ** 2;
export const VARIED_FILES = `
  mkdir -p dir/empty; echo one > dir/file; ln dir/file hard; ln -s /etc/passwd absolute; ln -s ../../.. up; mkfifo fifo
  mknod device c 1 3; echo odd > '#odd
name'; head -c 1M /dev/urandom > sparse; truncate -s 32M sparse; echo run > program
  chown -h 1234:5678 . hard absolute program; chmod 2750 .; chmod 4711 program
  setfattr -n security.capability -v 0sAQAAAgAgAAAAAAAAAAAAAAAAAAA= program
  setfattr -n user.note -v kept . hard; setfacl -m u:33:r hard; setfacl -d -m g:44:rx dir`;
export const LISTING = `
  find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort
  find . -type f -exec md5sum {} + | sort
  find . -print0 | sort -z | xargs -0 getfattr -h -d -m -`;

const sh = (cwd: string, script: string) =>
  execFileSync('sh', ['-ec', script], { cwd, maxBuffer: 16 * MiB, stdio: 'pipe' });

/** Tests the real VolumeFiles adapter, which needs a Docker engine. */
export function volumeFilesSuite(host: RealHost): void {
  describe('volume files', () => {
    let abort: AbortController;
    let signal: AbortSignal;
    let engine: DockerEngine;
    let files: RsyncVolumeFiles;
    let folder: string;
    let source: string;
    let target: string;

    beforeEach(async () => {
      abort = new AbortController();
      signal = abort.signal;
      folder = mkdtempSync(join(tmpdir(), 'shoal-volumes-'));
      engine = new DockerEngine(host.socketPath);
      files = new RsyncVolumeFiles(engine, folder, { address: '127.0.0.1', port: 0 });
      source = await emptyVolume('source');
      target = await emptyVolume('target');
    });
    afterEach(async () => {
      abort.abort();
      await expect.poll(() => readdirSync(folder), { timeout: 30_000 }).toEqual([]);
      rmSync(folder, { recursive: true });
    });

    async function emptyVolume(name: string): Promise<string> {
      await engine.removeVolume(name, signal);
      await engine.createVolume({ name, labels: {} }, signal);
      return (await engine.volumePath(name, signal)) ?? expect.unreachable();
    }

    const send = (ticket: string, isFinal: boolean, onProgress: (bytes: number) => void = () => {}) =>
      files.send('source', { addresses: ['127.0.0.2', '127.0.0.1'], ticket, isFinal, onProgress }, signal);
    const expectEqualVolumes = () => expect(String(sh(target, LISTING))).toBe(String(sh(source, LISTING)));
    const expectSparse = () => expect(statSync(join(target, 'sparse')).blocks * 512).toBeLessThan(2 * MiB);

    it('measures used space without following links', async () => {
      sh(source, 'mkdir -p a/b');
      expect(await files.measure('source', signal)).toMatchObject({ isEmpty: true });
      sh(source, `${VARIED_FILES}; ln sparse again`);
      const { sizeBytes, isEmpty } = await files.measure('source', signal);
      expect([Math.round(sizeBytes / MiB), isEmpty]).toEqual([1, false]);
      await expect(files.measure('../source', signal)).rejects.toMatchObject({ code: 'not-found' });
    });

    it('sends all attributes, and follows changes of links and file types', async () => {
      sh(source, VARIED_FILES);
      const ticket = await files.receive('target', MiB, signal);
      expect(await engine.list(signal)).toEqual([]);
      let sentBytes = 0;
      await send(ticket, false, (bytes) => {
        sentBytes = bytes;
      });
      expectEqualVolumes();
      // Unlike rsync, tar does not send the holes of the sparse file.
      expect(sentBytes).toBeLessThan(2 * MiB);
      sh(source, 'rm -r hard up fifo dir/empty; echo two > hard; mkdir up; echo new > up/file; echo new > dir/empty');
      await send(ticket, true);
      expectEqualVolumes();
      expectSparse();
    });

    it('sends only changes, including those that keep the size and mtime', async () => {
      sh(source, 'mkdir a b; echo a > a/f; echo b > b/f; head -c 4M /dev/urandom > big; touch -d @1 a/f b/f big');
      const ticket = await files.receive('target', MiB, signal);
      await send(ticket, false);
      sh(source, 'mv a c; mv b a; mv c b; dd if=/dev/zero of=big bs=9999 seek=7 count=3 conv=notrunc; touch -d @1 big');
      const progress: number[] = [];
      await send(ticket, true, (bytes) => progress.push(bytes));
      expectEqualVolumes();
      expect(progress.at(-1)).toBeLessThan(MiB);
    });

    it('sends the staged instant, whatever is written afterwards, and stages only what has changed', async () => {
      sh(source, `${VARIED_FILES}; mkdir a b; echo a > a/f; echo b > b/f; ln -s dir link; touch -d @1 a/f b/f`);
      const receiver = { addresses: ['127.0.0.1'], ticket: await files.receive('target', MiB, signal) };
      {
        await using transfer = await files.startTransfer('source', receiver, signal);
        await transfer.send();
        sh(source, 'mv a c; mv b a; mv c b; rm -r up link fifo; mkdir link; echo new > "link/a  b "; echo x > gone');
        await transfer.stage(false, signal);
        sh(source, 'mv dir moved; rm gone absolute; mkdir absolute; echo c > a/f; touch -d @1 a/f; chmod 700 .');
        expect(await transfer.confirm()).toBe(false);
        await transfer.stage(true, signal);
        const instant = String(sh(source, LISTING));
        const staging = readdirSync(folder).find((name) => name.startsWith('shoal__copy-')) ?? '';
        expect((await files.measure(staging, signal)).sizeBytes).toBeLessThan(MiB / 2);
        sh(source, 'echo later >> program; echo later > a/f; rm -r b; echo later > later');
        await transfer.finish();
        expect(String(sh(target, LISTING))).toBe(instant);
      }
      await using transfer = await files.startTransfer('source', receiver, signal);
      await transfer.send();
      await transfer.stage(false, signal);
      expect(await transfer.confirm()).toBe(true);
      await transfer.finish();
      expectEqualVolumes();
      await transfer.send();
      await transfer.stage(true, signal);
      sh(target, 'rm program');
      await expect(transfer.finish()).rejects.toThrow('the copy differs');
    });

    it('clones all attributes, and follows changes that keep the size and mtime', async () => {
      sh(
        source,
        `${VARIED_FILES}; mkdir a b; echo a > a/f; echo b > b/f; ln -s dir link; touch -d @1 a/f b/f dir/file`,
      );
      await using clone = await files.clone('source', signal);
      target = (await engine.volumePath(clone.dockerName, signal)) ?? expect.unreachable();
      await clone.update(false, signal);
      sh(
        source,
        `mv a c; mv b a; mv c b; rm -r hard up link absolute dir/empty; mkdir up link absolute; echo two > hard`,
      );
      await clone.update(false, signal);
      sh(
        source,
        'echo new > up/file; echo new > dir/empty; ln program again; ln -s dir late; echo c > a/f; touch -d @1 a/f',
      );
      await clone.update(false, signal);
      sh(source, 'rm late; mkdir late; echo two > late/file; echo d > b/f; touch -d @1 late/file b/f');
      await clone.update(true, signal);
      expectEqualVolumes();
      expectSparse();
    });

    it('resumes a paused container without the agent, and keeps its health', async () => {
      const health = { command: ['true'], intervalMs: 1_000, timeoutMs: 5_000, retries: 3, startPeriodMs: 0 };
      const limits = { memoryLimitBytes: 0, cpuMilli: 0, stopGraceMs: 0, logMaxBytes: MiB };
      const empty = { env: {}, labels: {}, ports: [], volumes: [], files: [] };
      const request = { name: 'paused', image: 'shoal-test:1', command: ['sleep', '600'], health, ...limits, ...empty };
      const id = await engine.create(request, signal);
      const poll = () => expect.poll(() => engine.inspect(id, signal), { timeout: 30_000 });
      await engine.start(id, signal);
      await poll().toMatchObject({ health: 'healthy' });
      await using watchdog = await files.startWatchdog(signal);
      await engine.pause(id, signal);
      expect(await engine.inspect(id, signal)).toMatchObject({ state: 'paused', health: 'healthy' });
      expect(await engine.healthcheckOf(id, signal)).toMatchObject({ ...health, lastRun: { failures: 0 } });
      await watchdog.arm([id], 100);
      await poll().toMatchObject({ state: 'running' });
      await expect(engine.unpause(id, signal)).rejects.toMatchObject({ code: 'conflict' });
      await engine.remove(id, signal);
    });

    it('lets an exec start before a pause, and runs the health check that pauses delay', async () => {
      const health = { command: ['false'], intervalMs: 8_000, timeoutMs: 30_000, retries: 1, startPeriodMs: 0 };
      const limits = { memoryLimitBytes: 0, cpuMilli: 0, stopGraceMs: 0, logMaxBytes: MiB };
      const empty = { env: {}, labels: {}, ports: [], volumes: [], files: [] };
      const request = { name: 'busy', image: 'shoal-test:1', command: ['sleep', '600'], health, ...limits, ...empty };
      const container = { engineId: await engine.create(request, signal), name: 'busy', labels: {} };
      await engine.start('busy', signal);
      const pauses = new BriefPauses(engine, systemClock);
      const run = async () => {
        const exec = await pauses.engine.exec('busy', { command: ['true'], tty: false, cols: 0, rows: 0 }, signal);
        await Array.fromAsync(exec.output);
        return exec.exitCode();
      };
      const pause = async () => {
        using _hidden = pauses.hide([container]);
        await pauses.awaitExecs([container]);
        await pauses.pause(container.engineId, signal);
        await engine.unpause(container.engineId, signal);
      };
      do expect(await Promise.all([run(), pause()])).toEqual([0, undefined]);
      while ((await pauses.engine.inspect('busy', signal))?.health !== 'unhealthy');
      await engine.remove('busy', signal);
    });

    it('resumes a container whose pause was asked for just as its health check starts', async () => {
      const health = { command: ['true'], intervalMs: 1_000, timeoutMs: 60_000, retries: 3, startPeriodMs: 0 };
      const limits = { memoryLimitBytes: 0, cpuMilli: 0, stopGraceMs: 0, logMaxBytes: MiB };
      const empty = { env: {}, labels: {}, ports: [], volumes: [], files: [] };
      const request = { name: 'due', image: 'shoal-test:1', command: ['sleep', '600'], health, ...limits, ...empty };
      const container = { engineId: await engine.create(request, signal), name: 'due', labels: {} };
      await engine.start('due', signal);
      const pauses = new BriefPauses(engine, systemClock);
      // Each pause restarts the interval, so these delays sweep across the start of the next check.
      for (let offsetMs = -20; offsetMs <= 60; offsetMs += 10) {
        await delay(health.intervalMs + offsetMs);
        using _hidden = pauses.hide([container]);
        await pauses.awaitExecs([container]);
        await pauses.pause(container.engineId, signal);
        await engine.unpause(container.engineId, signal);
      }
      await engine.remove('due', signal);
    });

    it('refuses a wrong ticket, and fails when the receiver ends', async () => {
      sh(source, 'echo data > file');
      const receiver = new AbortController();
      const ticket = await files.receive('target', 0, receiver.signal);
      const unreachable = { code: 'host-unreachable' };
      await expect(send(ticket.slice(0, -64) + '0'.repeat(64), true)).rejects.toMatchObject(unreachable);
      await expect(send(ticket, true, () => receiver.abort())).rejects.toMatchObject(unreachable);
      await expect(send(ticket, true)).rejects.toMatchObject(unreachable);
      expect(readdirSync(target)).toEqual([]);
    });

    it('reports a receiver that accepts but does not respond as slow', async () => {
      await using silent = createServer((socket) => socket.on('error', () => {}).resume());
      await once(silent.listen(0, '127.0.0.1'), 'listening');
      const ticket = formatTicket(newTicket((silent.address() as AddressInfo).port));
      await expect(send(ticket, false)).rejects.toMatchObject({ code: 'timeout' });
    });

    it('keeps all attributes in an archive', async () => {
      sh(source, VARIED_FILES);
      await files.extract('target', files.archive('source', signal), signal);
      expectEqualVolumes();
      expectSparse();
    });

    it('passes on an error that follows the end of an archive', async () => {
      const error = new Error('wrong checksum');
      async function* archive() {
        yield sh(source, 'tar -c .');
        throw error;
      }
      await expect(files.extract('target', archive(), signal)).rejects.toBe(error);
    });

    it('does not let an archive write outside the volume', async () => {
      const victim = join(source, 'victim');
      const names = ['../../source/_data/victim', victim, 'absolute/victim', 'relative/victim'];
      const archive = sh(
        source,
        `echo safe > victim; echo evil > evil; ln -s "$PWD" absolute; ln -s ../../source/_data relative; ln victim hard
        tar -cPf a.tar absolute relative ${victim} hard; tar --delete -Pf a.tar ${victim}
        for name in hard ${names.join(' ')}; do tar -rPf a.tar --transform "s,evil,$name," evil; done; cat a.tar`,
      );
      await expect(files.extract('target', Readable.from([archive]), signal)).rejects.toMatchObject({
        code: 'invalid-request',
      });
      expect([readFileSync(victim, 'utf8'), statSync(victim).nlink]).toEqual(['safe\n', 2]);
    });

    it.skipIf(process.env.SHOAL_TEST_DOCKER_SOCKET)('reports a full disk', async () => {
      const full = { code: 'disk-full' };
      await expect(files.receive('target', 2 ** 52, signal)).rejects.toMatchObject(full);
      sh(source, 'head -c 32M /dev/urandom > big');
      const onHost = (...command: string[]) => host.cluster('exec', 'h1', '--', ...command);
      await onHost('mount', '-t', 'tmpfs', '-o', 'size=1m', 'small', target);
      await expect(send(await files.receive('target', 0, signal), false)).rejects.toMatchObject(full);
      await expect(files.extract('target', files.archive('source', signal), signal)).rejects.toMatchObject(full);
      await onHost('umount', target);
    });
  });
}
