import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { historyStream } from '../../../../agent/inspection/logs/history/history-source.ts';
import type { LogOptions } from '../../../../agent/inspection/logs/log-reader.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { LogEntry } from '../../../../protocol/schemas/inspection/logs.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, keptBy, onMesh } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2, seed: 1 };
const web = { stack: 'team', app: 'web' };
const saying = (script: string, replicas = 1) =>
  deployOf('web', replicas, { command: ['sh', '-c', `${script}; sleep 1000000`] });

const summary = (entry: LogEntry): string =>
  entry.type === 'line' ? entry.text : `${entry.hostName} ${entry.codedDetail?.code}`;

async function entries(mesh: MemoryMesh, options: Partial<LogOptions> = {}, target = {}): Promise<LogEntry[]> {
  const done = new AbortController();
  const batches = mesh.host(1).platform.searchLogs({ ...web, ...target }, { follow: false, ...options }, done.signal);
  const found = (await mesh.settle(Array.fromAsync(batches))).flat();
  done.abort();
  return found;
}

const search = async (...args: Parameters<typeof entries>) => (await entries(...args)).map(summary);
const remove = async (mesh: MemoryMesh) => mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', ...web }));

/** Runs a scenario with a replica on each host, and a function that makes the one on h2 write. */
const withWriter = (play: (mesh: MemoryMesh, write: (lines: string[], keptCount?: number) => void) => Promise<void>) =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3));
    const engineId = mesh.host(1).platform.containers({ host: 'h2' })[0]?.engineId ?? '';
    await play(mesh, (lines, keptCount) => mesh.host(2).engine.write(engineId, lines, keptCount));
  });

it('a search finds all versions in order, also on hosts that the app has left, and names the hosts that are down', async () => {
  await onMesh(three, async (mesh) => {
    await deployed(mesh, 1, saying('echo v1 starts; sleep 2; echo v1 fails >&2', 3));
    await mesh.advance(60_000);
    const name = mesh.host(1).platform.containers({ host: 'h3' })[0]?.name;
    await deployed(mesh, 1, saying('echo v2 starts'));
    await mesh.advance(20_000);
    const thrice = (text: string) => [text, text, text];
    expect(await search(mesh)).toEqual([...thrice('v1 starts'), ...thrice('v1 fails'), 'v2 starts']);
    expect(await search(mesh, { stream: 'stderr' })).toEqual(thrice('v1 fails'));
    expect(await search(mesh, { tail: 1 })).toEqual([...thrice('v1 fails'), 'v2 starts']);
    expect(await search(mesh, { agoMs: 50_000 })).toEqual(['v2 starts']);
    expect(await entries(mesh, { grep: 'fails' }, { containerName: name })).toMatchObject([
      { container: name, hostName: 'h3', version: 1, stream: 'stderr' },
    ]);
    mesh.kill(3);
    expect(await search(mesh, { grep: 'fails' })).toEqual(
      ['h3 logs.history-missing', 'v1 fails', 'v1 fails'].concat(
        mesh
          .host(1)
          .platform.containers({ host: 'h3' })
          .map(() => expect.stringMatching(/^h3 /)),
      ),
    );
  });
});

it('a search of several apps merges them by time, with each line once', async () => {
  await onMesh(three, async (mesh) => {
    const running = (app: string, script: string) =>
      deployOf(app, 1, { command: ['sh', '-c', `${script}; sleep 1000000`] });
    await deployed(mesh, 1, saying('echo web 1; sleep 100; echo web 2'));
    await deployed(mesh, 1, running('db', 'echo db 1'));
    await deployed(mesh, 1, running('other', 'echo other'));
    await mesh.advance(120_000);
    await deployed(mesh, 1, running('db', 'echo db 2'));
    expect(await search(mesh, {}, { apps: ['db', 'web'] })).toEqual(['web 1', 'db 1', 'web 2', 'db 2']);
  });
});

it('lines are kept exactly once across a crash and a stop of the agent, and a follower gets each once', async () => {
  await withWriter(async (mesh, write) => {
    write(['on disk']);
    await mesh.advance(15_000);
    write(['in memory']);
    await mesh.advance(100);
    mesh.kill(2);
    write(['while down']);
    await mesh.restart(2);
    await mesh.advance(5_000);
    const seen: string[] = [];
    const followed = mesh.host(1).platform.searchLogs(web, { follow: true }, new AbortController().signal);
    void (async () => {
      for await (const batch of followed) seen.push(...batch.filter(({ type }) => type === 'line').map(summary));
    })();
    const all = ['on disk', 'in memory', 'while down'];
    for (let count = 0; count < 30; count++) {
      all.push(`line ${count}`);
      write(all.slice(-1));
      await mesh.advance(1);
    }
    await mesh.stopAgent(2);
    await mesh.restart(2);
    await mesh.advance(10_000);
    write(['last']);
    await remove(mesh);
    expect(seen).toEqual([...all, 'last']);
    expect(await search(mesh)).toEqual([...all, 'last']);
  });
});

it('says once that lines may be missing if a container was removed while the agent was down', async () => {
  await withWriter(async (mesh, write) => {
    const engineId = mesh.host(1).platform.containers({ host: 'h2' })[0]?.engineId ?? '';
    write(['kept']);
    await mesh.advance(15_000);
    mesh.kill(2);
    write(['lost']);
    await mesh.settle(mesh.host(2).engine.remove(engineId, new AbortController().signal));
    for (const round of [1, 2]) {
      await mesh.restart(2);
      await mesh.advance(15_000);
      expect(await search(mesh)).toEqual(['kept', 'h2 logs.gap-removed']);
      if (round === 1) mesh.kill(2);
    }
  });
});

it('a container that exits at once is in the history', async () => {
  await onMesh(three, async (mesh) => {
    await mesh.finished(1, await begin(mesh, 1, saying('echo no database; exit 1')));
    await mesh.advance(5_000);
    expect(mesh.host(1).platform.containers(web)).toEqual([]);
    expect(new Set(await search(mesh))).toEqual(new Set(['no database']));
  });
});

it('a file that a power cut damaged is read past the damage, and Docker supplies its lost end', async () => {
  await withWriter(async (mesh, write) => {
    for (const text of ['first', 'second', 'third', 'fourth']) {
      write([text]);
      await mesh.advance(15_000);
    }
    mesh.kill(2);
    const folder = mesh.host(2).folder('log-history');
    const { name = '' } = (await folder.list())[0] ?? {};
    const bytes = Buffer.from(await folder.read(name, 0, 1e6));
    await folder.put(name, bytes.fill(0, bytes.indexOf('second'), bytes.indexOf('second') + 7).subarray(0, -3));
    await mesh.restart(2);
    await mesh.advance(15_000);
    expect(await search(mesh)).toEqual(['h2 logs.history-damaged', 'first', 'third', 'fourth']);
  });
});

it('on a full disk, a search still has all lines and says so, and the history catches up afterwards', async () => {
  await withWriter(async (mesh, write) => {
    const folder = mesh.host(2).folder('log-history');
    const append = folder.append.bind(folder);
    write(['before']);
    await mesh.advance(15_000);
    folder.append = async (name, bytes) => {
      await append(name, bytes.subarray(0, 40));
      throw new ShoalError('not-stored', msg('lib.disk-failed', { reason: 'ENOSPC' }));
    };
    for (const text of ['a', 'b', 'c']) {
      write([text]);
      await mesh.advance(15_000);
    }
    expect(await search(mesh)).toEqual(['h2 logs.history-failing', 'before', 'a', 'b', 'c']);
    folder.append = append;
    await mesh.advance(15_000);
    await remove(mesh);
    expect(await search(mesh)).toEqual(['before', 'a', 'b', 'c']);
  });
});

it('of a flood, the history keeps a limited rate and the end, and counts the rest', async () => {
  await withWriter(async (mesh, write) => {
    const chunk = Array.from({ length: 30 }, () => 'x'.repeat(16_000));
    for (let count = 0; count < 300; count++) {
      write(chunk, 300);
      await mesh.advance(10);
    }
    write(['the end']);
    await remove(mesh);
    const found = await entries(mesh);
    const kept = found.filter(({ type }) => type === 'line').length;
    const counts = found.flatMap((entry) => (entry.type === 'missing' ? Number(entry.codedDetail?.params?.count) : []));
    expect(kept).toBeLessThan(2_000);
    expect((kept + counts.reduce((a, b) => a + b)) / 9_000).toBeCloseTo(1, 0);
    expect(found.map(summary).at(-1)).toBe('the end');
  });
});

it('names the start of a flood as a possible gap, but not a burst that Docker still has', async () => {
  await withWriter(async (mesh, write) => {
    const burst = Array.from({ length: 80 }, () => 'x'.repeat(16_000));
    for (const keptCount of [Infinity, 40]) {
      expect(await search(mesh, { grep: 'absent' })).toEqual([]);
      write(burst, keptCount);
      await mesh.advance(30_000);
    }
    expect(await search(mesh, { grep: 'absent' })).toEqual(['h2 logs.gap-rotated']);
  });
});

it('the lines of a host whose history cannot be searched come from Docker, and the host is named', async () => {
  await withWriter(async (mesh, write) => {
    await mesh.stopAgent(2);
    await mesh.restart(2, (adapters) => {
      const { transport } = adapters;
      const handleStream = transport.handleStream.bind(transport);
      transport.handleStream = (method, handler) => method !== historyStream.method && handleStream(method, handler);
      return assemble(adapters);
    });
    write(['line']);
    await mesh.advance(5_000);
    expect(await search(mesh)).toEqual(['h2 logs.history-missing', 'line']);
  });
});

it("a team reads the history of its own deleted app, but not another team's, even after it takes the name", async () => {
  await onMesh(three, async (mesh) => {
    const authenticate = async (token: string) => {
      const team = token.replace('shoal_', '');
      return team === 'admin'
        ? { id: 'admin', role: 'admin' as const }
        : { id: team, role: 'member' as const, teams: [{ team, role: 'admin' as const }] };
    };
    const api = await createApi({ platform: { ...mesh.host(1).platform, authenticate }, log: silentLog });
    await api.ready();
    const read = async (team: string, query = 'history=true', stack = 'team') => {
      const request = {
        url: `/v1/stacks/${stack}/apps/web/logs?${query}`,
        headers: { authorization: `Bearer shoal_${team}` },
      };
      const { statusCode, body } = await mesh.settle(api.inject(request));
      return statusCode === 200
        ? body.split('\n').flatMap((line) => (line ? summary(JSON.parse(line)) : []))
        : statusCode;
    };
    const giveTo = async (team: string, from: string | null) => {
      await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'team', team, from });
      await mesh.advance(2_000);
    };
    for (const team of ['red', 'blue']) await mesh.addTeam(team);
    await giveTo('red', null);
    await deployed(mesh, 1, saying('echo secret of red'));
    expect([await read('red'), await read('blue')]).toEqual([['secret of red'], 404]);
    await remove(mesh);
    expect([await read('red'), await read('red', 'previous=true')]).toEqual([['secret of red'], ['secret of red']]);
    await giveTo('blue', 'red');
    expect([await read('red'), await read('blue')]).toEqual([404, ['secret of red']]);
    await giveTo('red', 'blue');
    expect(await keptBy(mesh, 1, 'team')).toBeUndefined();
    expect(await read('red')).toEqual(['secret of red']);
    await giveTo('blue', 'red');
    expect([await read('red'), await read('blue'), await read('blue', 'previous=true')]).toEqual([404, 404, 404]);
    // While another team has its name, a removed stack is known as NAME-HASH.
    const removed = mesh.host(1).services.catalog.stackNames.nameOf('team');
    expect([await read('admin'), await read('admin', 'history=true', removed)]).toEqual([404, ['secret of red']]);
    await deployed(mesh, 1, saying('echo blue'));
    expect([await read('blue'), await read('blue', 'previous=true')]).toEqual([['blue'], 404]);
    await remove(mesh);
    expect([await read('blue'), await read('blue', 'previous=true')]).toEqual([['blue'], ['blue']]);
    expect(await read('blue', 'since=2026-13-45T00:00:00Z')).toBe(400);
    await api.close();
  });
});
