import { describe, expect, it } from 'vitest';
import { listRecords } from '../../../../agent/foundation/resources/core/items.ts';
import type { ShoalError } from '../../../../protocol/errors.ts';
import { logForwards } from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { LogEntry } from '../../../../protocol/schemas/inspection/logs.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2, seed: 1 };
const admin = { id: 'admin', role: 'admin' } as const;
const never = new AbortController().signal;
const URL = 'https://collector.test/';
const talker = (name: string) =>
  deployOf(name, 3, { command: ['sh', '-c', 'echo one; sleep 1; echo two; sleep 100000'] });
const texts = (mesh: MemoryMesh) =>
  (mesh.collectors.lines.get(URL) ?? []).map(({ text, host }) => `${host} ${text}`).sort();

describe('forwarded logs', () => {
  it('from every host arrive exactly once, even if an agent is killed while the collector is down', async () => {
    await onMesh(three, async (mesh) => {
      mesh.collectors.dead.add(URL);
      await mesh.run(1, { kind: 'log-forward.put', name: 'main', url: URL, stack: 'team' });
      await deployed(mesh, 1, talker('talk'));
      await mesh.advance(5_000);
      const { platform } = mesh.host(3);
      const states = await mesh.settle(
        platform.withForwardProgress(
          listRecords(platform.resources.view, logForwards).map((each) => ({ ...each, secrets: [] })),
        ),
      );
      expect(states[0]?.hosts.map(({ state }) => state)).toEqual(['behind', 'behind', 'behind']);
      for (const { codedDetail } of states[0]?.hosts ?? [])
        expect(codedDetail?.code).toBe('logs.collector-unavailable');
      mesh.kill(2);
      await mesh.advance(1_000);
      await mesh.restart(2);
      mesh.collectors.dead.clear();
      await mesh.advance(90_000);
      const all = ['h1', 'h2', 'h3'].flatMap((host) => [`${host} one`, `${host} two`]);
      expect(texts(mesh)).toEqual(all);
      await mesh.run(2, { kind: 'log-forward.delete', name: 'main' });
      await mesh.advance(2_000);
      for (const host of mesh.hosts) expect(await host.folder('forward').list()).toEqual([]);
    });
  });
});

it('the spool of a log forward that was deleted while its agent was down is deleted too', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const spooled = () => mesh.host(2).folder('forward').list();
    mesh.collectors.dead.add(URL);
    await mesh.run(1, { kind: 'log-forward.put', name: 'main', url: URL, stack: 'team' });
    await deployed(mesh, 1, talker('talk'));
    await mesh.advance(5_000);
    await mesh.stopAgent(2);
    await mesh.run(1, { kind: 'log-forward.delete', name: 'main' });
    expect(await spooled()).not.toEqual([]);
    await mesh.restart(2);
    await mesh.advance(10_000);
    expect(await spooled()).toEqual([]);
  }));

it('the output of a container that exits immediately is forwarded exactly once', async () => {
  await onMesh(three, async (mesh) => {
    await mesh.run(1, { kind: 'log-forward.put', name: 'main', url: URL, stack: 'team' });
    await mesh.advance(2_000);
    const command = ['sh', '-c', 'echo no database; exit 1'];
    const id = await begin(mesh, 1, deployOf('migrate', 1, { command, restart: 'never' }));
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    await mesh.advance(10_000);
    expect(texts(mesh)).toEqual([expect.stringMatching(/^h\d no database$/)]);
  });
});

describe('a followed log', () => {
  it('ends when its container is removed, but not when the agent restarts', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, talker('talk'));
      const [container] = mesh.host(1).platform.containers({ host: 'h2' });
      const entries: LogEntry[] = [];
      let isOver = false;
      const read = async () => {
        const log = mesh.host(1).platform.logs({ container: container?.id ?? '' }, { follow: true }, never);
        for await (const batch of log) entries.push(...batch);
        isOver = true;
      };
      void read();
      await mesh.advance(500);
      await mesh.stopAgent(2);
      await mesh.restart(2);
      await mesh.advance(30_000);
      expect(entries.flatMap((entry) => (entry.type === 'line' ? [entry.text] : []))).toEqual(['one', 'two']);
      expect(isOver).toBe(false);
      const { operationId = '' } = await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'talk' });
      await mesh.finished(1, operationId);
      await mesh.advance(10_000);
      expect(isOver).toBe(true);
    });
  });
});

describe('a relative `since`', () => {
  const ago = (mesh: MemoryMesh, agoMs: number) => {
    const { skewMs } = mesh.host(1);
    return { agoMs, since: new Date(mesh.clock.nowMs() + skewMs - agoMs).toISOString() };
  };

  it("uses the clock of the container's host, not that of the member serving the request", async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, talker('talk'));
      await mesh.advance(3_000);
      mesh.host(1).skewMs = 5 * 60_000;
      const [container] = mesh.host(1).platform.containers({ host: 'h2' });
      const options = { follow: false, ...ago(mesh, 60_000) };
      const read = async () => {
        const entries: LogEntry[] = [];
        const log = mesh.host(1).platform.logs({ container: container?.id ?? '' }, options, never);
        for await (const batch of log) entries.push(...batch);
        return entries;
      };
      expect(await mesh.settle(read())).toMatchObject([{ text: 'one' }, { text: 'two' }]);
    });
  });

  it('keeps its starting point if the host is unreachable at first', async () => {
    await onMesh(three, async (mesh) => {
      const command = ['sh', '-c', 'echo one; sleep 5; echo two; sleep 100000'];
      await deployed(mesh, 1, deployOf('talk', 3, { command }));
      const [container] = mesh.host(1).platform.containers({ host: 'h2' });
      await mesh.stopAgent(2);
      const entries: LogEntry[] = [];
      const read = async () => {
        const options = { follow: true, ...ago(mesh, 1) };
        const log = mesh.host(1).platform.logs({ container: container?.id ?? '' }, options, never);
        for await (const batch of log) entries.push(...batch);
      };
      void read();
      await mesh.advance(8_000);
      await mesh.restart(2);
      await mesh.advance(10_000);
      expect(entries).toMatchObject([{ type: 'missing', codedDetail: { code: expect.any(String) } }, { text: 'two' }]);
    });
  });
});

describe('the last output of removed containers', () => {
  it('is available from any member for an hour', { tags: 'long' }, async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, talker('talk'));
      await mesh.advance(3_000);
      const { operationId = '' } = await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'talk' });
      await mesh.finished(1, operationId);
      const of = { stack: 'team', app: 'talk' };
      const read = async () => {
        const entries: LogEntry[] = [];
        for await (const batch of await mesh.host(2).platform.previousLogs(of, { follow: false }, never))
          entries.push(...batch);
        return entries;
      };
      const entries = await mesh.settle(read());
      expect(entries.map((entry) => (entry.type === 'line' ? entry.text : entry.type)).sort()).toEqual([
        'one',
        'one',
        'one',
        'two',
        'two',
        'two',
      ]);
      await mesh.advance(3_700_000);
      await expect(mesh.settle(read())).rejects.toMatchObject({ code: 'not-found' });
    });
  });
});

it('the orphaned process of a shell is ended after its agent was killed', async () => {
  await onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3));
    const container = mesh.host(1).platform.containers({ host: 'h2' })[0];
    const request = { command: ['sh'], tty: true };
    await mesh.settle(mesh.host(1).platform.shells.open(container?.id ?? '', request, { actor: admin, signal: never }));
    await mesh.advance(1_000);
    mesh.kill(2);
    await mesh.restart(2);
    await mesh.advance(2_000);
    for await (const [key] of mesh.host(2).disk.entries('shells/')) throw new Error(`${key} is left behind`);
  });
});

it('a member that has just started returns not-ready to a reconnecting shell client until it knows the container', async () => {
  await onMesh({ ...three, latencyMs: 50 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3));
    const id = mesh.host(1).platform.containers({ host: 'h2' })[0]?.id ?? '';
    const shells = () => mesh.host(1).platform.shells;
    const opening = shells().open(id, { command: ['sh'], tty: true }, { actor: admin, signal: never });
    const { sessionId } = await mesh.settle(opening);
    mesh.kill(1);
    await mesh.restart(1);
    const results = new Set<string>();
    for (let tries = 0; tries < 1_000 && !results.has('ticket'); tries++) {
      const attempt = mesh.settle(shells().ticket(id, sessionId, admin));
      results.add(await attempt.then(() => 'ticket').catch(({ code }: ShoalError) => code));
      await mesh.advance(10);
    }
    expect([...results]).toEqual(['not-ready', 'ticket']);
    await mesh.advance(15_000);
    await expect(shells().list('no-such-container', admin)).rejects.toMatchObject({ code: 'not-found' });
  });
});
