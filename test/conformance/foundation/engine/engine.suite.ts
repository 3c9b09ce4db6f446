import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type {
  CreateContainer,
  Engine,
  EngineContainer,
  EngineEvent,
  LogRange,
} from '../../../../agent/foundation/docker/engine.ts';
import type { ShoalError } from '../../../../protocol/errors.ts';

/** The engine under test, and what the suite needs to know about it. */
export interface EngineUnderTest {
  readonly engine: Engine;
  /** A local image with a shell that supports echo, sleep, exit and trap. */
  readonly image: string;
  /** Another local image, which the suite may remove. */
  readonly spareImage: string;
  /** Advances the engine's clock by this many milliseconds. */
  readonly pass: (ms: number) => Promise<void>;
  /** A folder whose files the engine can mount. */
  readonly folder: string;
}

const DEADLINE_MS = 20_000;
const STEP_MS = 50;
const MiB = 1024 ** 2;

/** Tests the behavior that every Engine must have. Container names start with `prefix`, and containers are removed after each test. */
export function engineSuite(name: string, open: () => Promise<EngineUnderTest>): void {
  describe(`engine port: ${name}`, () => {
    const stop = new AbortController();
    const { signal } = stop;
    let subject: EngineUnderTest;
    let made: string[];
    let ports = 23_000;

    beforeEach(async () => {
      subject = await open();
      made = [];
    });
    afterEach(async () => {
      for (const id of made) await act(subject.engine.remove(id, signal));
    });

    /** Awaits a call while advancing the engine's clock. */
    async function act<T>(promise: Promise<T>): Promise<T> {
      let isDone = false;
      const done = () => {
        isDone = true;
      };
      promise.then(done, done);
      for (let passedMs = 0; !isDone && passedMs < DEADLINE_MS; passedMs += STEP_MS) await subject.pass(STEP_MS);
      return promise;
    }

    async function until(what: string, isSo: () => Promise<boolean> | boolean): Promise<void> {
      for (let passedMs = 0; passedMs < DEADLINE_MS; passedMs += STEP_MS) {
        if (await isSo()) return;
        await subject.pass(STEP_MS);
      }
      throw new Error(`it never came true that ${what}`);
    }

    function describeContainer(script: string | undefined, extra: Partial<CreateContainer> = {}): CreateContainer {
      return {
        name: `conformance-${Math.random().toString(36).slice(2)}`,
        image: subject.image,
        ...(script === undefined ? {} : { command: ['sh', '-c', script] }),
        env: {},
        labels: { 'shoal.test': 'conformance' },
        memoryLimitBytes: 32 * MiB,
        cpuMilli: 250,
        ports: [],
        volumes: [],
        files: [],
        stopGraceMs: 1_000,
        logMaxBytes: 1 * MiB,
        ...extra,
      };
    }

    async function create(script: string | undefined, extra: Partial<CreateContainer> = {}): Promise<string> {
      const id = await act(subject.engine.create(describeContainer(script, extra), signal));
      made.push(id);
      return id;
    }

    async function run(script: string, extra: Partial<CreateContainer> = {}): Promise<string> {
      const id = await create(script, extra);
      await act(subject.engine.start(id, signal));
      return id;
    }

    const inspect = (id: string) => subject.engine.inspect(id, signal);
    const state = async (id: string) => (await inspect(id))?.state;

    /** Collects events. The stream is open when this resolves. */
    async function listen() {
      const abort = new AbortController();
      const events: EngineEvent[] = [];
      const reading = (async () => {
        for await (const event of subject.engine.events(abort.signal)) events.push(event);
      })();
      await until('the stream says that it is open', () => events.length > 0);
      const of = (id: string) => events.filter((event) => event.engineId === id);
      const close = () => {
        abort.abort();
        return act(reading);
      };
      return { events, of, close };
    }

    it('keeps a volume unchanged until it is removed, which its containers prevent', async () => {
      const { engine } = subject;
      const name = 'conformance-data';
      const volume = { name, labels: { owner: 'first' }, isPlain: true };
      expect(await act(engine.createVolume({ name, labels: volume.labels }, signal))).toEqual(volume);
      expect(await act(engine.createVolume({ name, labels: { owner: 'second' } }, signal))).toEqual(volume);
      const writer = await run('sleep 60', { volumes: [{ name, target: '/data', readOnly: false, noCopy: true }] });
      const reader = await create('exit 0', { volumes: [{ name, target: '/data', readOnly: true }] });
      const users = await act(engine.volumeUsers(name, signal));
      expect(Object.fromEntries(users.map((user) => [user.engineId, user]))).toMatchObject({
        [writer]: { isRunning: true, isWriter: true },
        [reader]: { isRunning: false, isWriter: false },
      });
      await act(engine.remove(writer, signal));
      await expect(act(engine.removeVolume(name, signal))).rejects.toMatchObject({ code: 'conflict' });
      await act(engine.remove(reader, signal));
      expect(await act(engine.findVolume(name, signal))).toEqual(volume);
      await act(engine.removeVolume(name, signal));
      await act(engine.removeVolume(name, signal));
      expect(await act(engine.findVolume(name, signal))).toBeUndefined();
    });

    it('does not report a volume with driver options as plain', async () => {
      const volume = { name: 'conformance-tmpfs', labels: {}, options: { type: 'tmpfs', device: 'tmpfs' } };
      expect(await act(subject.engine.createVolume(volume, signal))).toMatchObject({ isPlain: false });
      await act(subject.engine.removeVolume(volume.name, signal));
    });

    it('reports its version', async () => {
      expect(await act(subject.engine.version(signal))).toMatch(/^\d+\./);
    });

    it('creates a container with its limits, labels and ports, without starting it', async () => {
      const port = ports++;
      const id = await create('sleep 1000', {
        labels: { b: '2', a: '1', 'shoal.test': 'conformance' },
        ports: [{ container: 80, host: port, protocol: 'tcp' }],
      });
      const expected: Partial<EngineContainer> = {
        engineId: id,
        image: subject.image,
        labels: { a: '1', b: '2', 'shoal.test': 'conformance' },
        state: 'created',
        health: 'none',
        memoryLimitBytes: 32 * MiB,
        cpuMilli: 250,
        ports: [{ container: 80, host: port, protocol: 'tcp' }],
        startedAt: '',
        finishedAt: '',
      };
      const container = await inspect(id);
      expect(container).toMatchObject(expected);
      // The image's own labels are added to these.
      const keys = Object.keys(container?.labels ?? {});
      expect(keys).toEqual([...keys].sort());
    });

    describe('a mounted host file', () => {
      const target = '/etc/app/app.conf';
      let source: string;
      beforeEach(() => {
        source = join(subject.folder, `file-${Math.random().toString(36).slice(2)}`);
      });

      /** Runs a script with the file mounted, and returns its output. */
      async function output(script: string): Promise<string> {
        const id = await run(script, { files: [{ source, target }] });
        await until('the script ends', async () => (await state(id)) === 'exited');
        return act(subject.engine.logsTail(id, 20, signal));
      }

      it('is read-only in the container', async () => {
        writeFileSync(source, 'port = 80\n', { mode: 0o666 });
        const printed = await output(`echo hacked > ${target}; cat ${target}`);
        expect(printed).toContain('Read-only file system');
        expect(printed).toContain('port = 80');
        expect(readFileSync(source, 'utf8')).toBe('port = 80\n');
      });

      it('is mounted again on each start', async () => {
        writeFileSync(source, 'old');
        const id = await run(`cat ${target}; echo .`, { files: [{ source, target }] });
        await until('the script ends', async () => (await state(id)) === 'exited');
        writeFileSync(`${source}.new`, 'new');
        renameSync(`${source}.new`, source);
        await act(subject.engine.start(id, signal));
        await until('it has run again', async () =>
          (await act(subject.engine.logsTail(id, 20, signal))).includes('new'),
        );
      });

      it('that is missing makes the create fail', async () => {
        await expect(create('sleep 1', { files: [{ source, target }] })).rejects.toMatchObject({
          code: 'create-failed',
        });
        expect(existsSync(source)).toBe(false);
      });
    });

    it('lists the same data as inspect, deterministically', async () => {
      const id = await run('sleep 1000');
      const first = await subject.engine.list(signal);
      expect(first.find((container) => container.engineId === id)).toEqual(await inspect(id));
      expect(JSON.stringify(await subject.engine.list(signal))).toBe(JSON.stringify(first));
    });

    it('starts and stops idempotently', async () => {
      const id = await run('sleep 1000');
      await act(subject.engine.start(id, signal));
      expect(await inspect(id)).toMatchObject({ state: 'running', finishedAt: '' });
      await act(subject.engine.stop(id, 1_000, signal));
      await act(subject.engine.stop(id, 1_000, signal));
      const stopped = await inspect(id);
      expect(stopped?.state).toBe('exited');
      expect(Date.parse(stopped?.finishedAt ?? '')).toBeGreaterThanOrEqual(Date.parse(stopped?.startedAt ?? ''));
    });

    it('kills a container that does not stop within its grace period', async () => {
      const id = await run('trap "" TERM; sleep 1000');
      // Give the shell time to install its trap.
      await subject.pass(500);
      await act(subject.engine.stop(id, 1_000, signal));
      expect(await inspect(id)).toMatchObject({ state: 'exited', exitCode: 137 });
    });

    it('keeps the exit code and last output of an exited container, without control characters', async () => {
      const id = await run('echo first; echo last words; exit 3');
      await until('it has exited', async () => (await state(id)) === 'exited');
      expect(await inspect(id)).toMatchObject({ exitCode: 3, isOomKilled: false });
      expect(await subject.engine.logsTail(id, 1, signal)).toBe('last words');
      expect(await subject.engine.logsTail(id, 10, signal)).toBe('first\nlast words');
    });

    it('kills with a signal, and refuses to kill a stopped container', async () => {
      const id = await run('sleep 1000');
      await act(subject.engine.kill(id, 'SIGKILL', signal));
      await until('it has exited', async () => (await state(id)) === 'exited');
      expect((await inspect(id))?.exitCode).toBe(137);
      await expect(act(subject.engine.kill(id, 'SIGKILL', signal))).rejects.toMatchObject({ code: 'conflict' });
    });

    it('removes a running container idempotently', async () => {
      const id = await run('sleep 1000');
      await act(subject.engine.remove(id, signal));
      await act(subject.engine.remove(id, signal));
      expect(await inspect(id)).toBeUndefined();
      await expect(act(subject.engine.start(id, signal))).rejects.toMatchObject({ code: 'not-found' });
      await expect(act(subject.engine.stop(id, 0, signal))).rejects.toMatchObject({ code: 'not-found' });
      await expect(act(subject.engine.logsTail(id, 1, signal))).rejects.toMatchObject({ code: 'not-found' });
    });

    it('rejects a name in use, a missing image and a port in use, each with its code', async () => {
      const port = ports++;
      const first = await run('sleep 1000', { ports: [{ container: 80, host: port, protocol: 'tcp' }] });
      const name = (await inspect(first))?.name ?? '';
      await expect(create('sleep 1000', { name })).rejects.toMatchObject({ code: 'conflict' });
      await expect(create('sleep 1000', { image: 'no-such-image:9' })).rejects.toMatchObject({
        code: 'image-not-found',
      });
      const second = await create('sleep 1000', { ports: [{ container: 80, host: port, protocol: 'tcp' }] });
      await expect(act(subject.engine.start(second, signal))).rejects.toMatchObject({ code: 'create-failed' });
    });

    it('lists its images, and reports why a pull failed', async () => {
      expect(await subject.engine.findImage(subject.image, signal)).toMatchObject({ hasHealthcheck: false });
      expect(await subject.engine.findImage('no-such-image:9', signal)).toBeUndefined();
      expect(await subject.engine.images(signal)).toContain(subject.image);
      const pull = act(subject.engine.pull('no-such-image:9', () => {}, signal));
      await expect(pull).rejects.toMatchObject({ code: 'image-not-found', message: expect.stringMatching(/.+/) });
    });

    it('removes only the given image, once no container uses it, idempotently', async () => {
      const { engine, image, spareImage } = subject;
      const id = await create('sleep 1000', { image: spareImage });
      await expect(act(engine.removeImage(spareImage, signal))).rejects.toMatchObject({ code: 'conflict' });
      await act(engine.remove(id, signal));
      const listed = async () => (await engine.listImages(signal)).flatMap(({ references }) => references);
      expect(await listed()).toContain(spareImage);
      await act(engine.removeImage(spareImage, signal));
      expect(await listed()).not.toContain(spareImage);
      await act(engine.removeImage(spareImage, signal));
      expect(await engine.findImage(spareImage, signal)).toBeUndefined();
      expect(await engine.findImage(image, signal)).toBeDefined();
    });

    it.each(['x//y', 'x/../y', 'x/.', 'x?y', 'x%2fy', `${'a/'.repeat(200)}b`])('has no image %s', async (reference) => {
      expect(await subject.engine.findImage(reference, signal)).toBeUndefined();
      const pull = act(subject.engine.pull(reference, () => {}, signal));
      await expect(pull).rejects.toMatchObject({ code: 'image-not-found' });
    });

    it('streams container events with labels and exit code', async () => {
      const { events, of, close } = await listen();
      expect(events[0]).toMatchObject({ action: 'subscribed', engineId: '' });
      const id = await run('sleep 1; exit 5');
      await until('it has died', () => of(id).some((event) => event.action === 'die'));
      await act(subject.engine.remove(id, signal));
      await until('it is destroyed', () => of(id).some((event) => event.action === 'destroy'));
      // Docker also reports that the container left its network, before or after the exit and without labels.
      const own = of(id).filter((event) => event.action !== 'disconnect');
      expect(own.map((event) => event.action)).toEqual(['create', 'start', 'die', 'destroy']);
      expect(own.map((event) => event.labels['shoal.test'])).toEqual(Array(4).fill('conformance'));
      expect(own[2]?.exitCode).toBe(5);
      expect(await act(subject.engine.recentEvents(signal))).toContainEqual(own[2]);
      await close();
    });

    it('streams health status changes', async () => {
      const { of, close } = await listen();
      const check = { intervalMs: 200, timeoutMs: 1_000, retries: 2, startPeriodMs: 0 };
      const good = await run('sleep 1000', { health: { ...check, command: ['true'] } });
      const bad = await run('sleep 1000', { health: { ...check, command: ['false'] } });
      await until('both are known', () => [good, bad].every((id) => of(id).some((e) => e.action === 'health_status')));
      const health = (id: string) => of(id).find((event) => event.action === 'health_status')?.health;
      expect([health(good), health(bad)]).toEqual(['healthy', 'unhealthy']);
      expect([(await inspect(good))?.health, (await inspect(bad))?.health]).toEqual(['healthy', 'unhealthy']);
      await close();
    });

    it('cancels an aborted call, and ends an aborted stream without an error', async () => {
      const gone = AbortSignal.abort();
      await expect(act(subject.engine.list(gone))).rejects.toMatchObject({ code: 'interrupted' });
      await expect(act(subject.engine.create(describeContainer('true'), gone))).rejects.toMatchObject({
        code: 'interrupted',
      });
      const { close } = await listen();
      await close();
    });

    /** Returns the log so far, as `stream text` lines. */
    async function written(id: string, range: Partial<LogRange> = {}): Promise<string[]> {
      const found: string[] = [];
      const read = async () => {
        for await (const messages of subject.engine.logs(id, { follow: false, ...range }, signal)) {
          for (const { stream, bytes } of messages) found.push(`${stream} ${Buffer.from(bytes)}`);
        }
      };
      await act(read());
      return found;
    }

    it('returns stdout and stderr logs, with tail and follow', async () => {
      const id = await run('echo one; echo two >&2; sleep 1; echo three; sleep 1');
      await until('two lines are there', async () => (await written(id)).length >= 2);
      expect((await written(id, { stream: 'stderr' }))[0]).toBe('stderr two');
      const all = (await written(id, { follow: true })).sort();
      expect(all).toEqual(['stderr two', 'stdout one', 'stdout three']);
      expect(await written(id, { tail: 1 })).toEqual(['stdout three']);
      await expect(written('0'.repeat(64))).rejects.toMatchObject({ code: 'not-found' });
    });

    it('runs a process in a container: input, output, exit code', async () => {
      const id = await run('sleep 1000');
      const exec = await act(subject.engine.exec(id, { command: ['cat'], tty: false, cols: 80, rows: 24 }, signal));
      await act(exec.write(Buffer.from('typed')));
      exec.endInput();
      let out = '';
      const read = async () => {
        for await (const { bytes } of exec.output) out += Buffer.from(bytes);
      };
      await act(read());
      expect([out, await act(exec.exitCode())]).toEqual(['typed', 0]);
    });

    it('reports at once why a process cannot start, with or without a TTY', async () => {
      const id = await run('sleep 1000');
      const request = { command: ['sh'], tty: true, cols: 80, rows: 24, user: 'ghost' };
      const attempt = async () => {
        const exec = await subject.engine.exec(id, request, signal);
        let out = '';
        for await (const { bytes } of exec.output) out += Buffer.from(bytes);
        return `${await exec.exitCode()}: ${out}`;
      };
      // Docker 20.10 reports the error as process output. Docker 28 rejects the exec.
      const reported = await act(attempt().catch((error: ShoalError) => `${error.code}: ${error.message}`));
      expect(reported).toMatch(/^(126|invalid-request): .*unable to find user ghost/s);
    });

    it('kills a process', async () => {
      const id = await run('sleep 1000');
      const exec = await act(subject.engine.exec(id, { command: ['sh'], tty: true, cols: 80, rows: 24 }, signal));
      await act(exec.kill());
      expect(await act(exec.exitCode())).toBe(129);
    });

    it('ends a process by id, and ignores an unknown id', async () => {
      const id = await run('sleep 1000');
      const reported: string[] = [];
      const request = { command: ['sh'], tty: true, cols: 80, rows: 24 };
      const onCreated = async (execId: string) => void reported.push(execId);
      const exec = await act(subject.engine.exec(id, { ...request, onCreated }, signal));
      expect(reported).toEqual([exec.id]);
      await act(subject.engine.endExec(exec.id, signal));
      expect(await act(exec.exitCode())).toBe(129);
      await act(subject.engine.endExec(exec.id, signal));
      await act(subject.engine.endExec('0'.repeat(64), signal));
    });

    it('refuses to exec in a stopped container', async () => {
      const id = await run('exit 0');
      await until('it has ended', async () => (await state(id)) === 'exited');
      const asked = subject.engine.exec(id, { command: ['sh'], tty: true, cols: 80, rows: 24 }, signal);
      await expect(act(asked)).rejects.toMatchObject({ code: 'conflict' });
    });
  });
}
