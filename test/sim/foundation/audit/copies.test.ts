import { expect, it, vi } from 'vitest';
import { cursorOf } from '../../../../agent/foundation/audit/core/search.ts';
import { toLine } from '../../../../agent/foundation/audit/lines.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Search } from '../../../../protocol/schemas/foundation/audit-calls.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { drain, onMesh } from '../../framework/agent-scenario.ts';

const DAY_MS = 86_400_000;

/** Records changes on h1, and lets them be copied. */
async function record(mesh: MemoryMesh, ...targets: string[]): Promise<void> {
  for (const target of targets)
    mesh.host(1).platform.audit.record({ actor: 'ann', action: 'deploy', target, result: 'succeeded' });
  await mesh.advance(500);
}
const search = async (mesh: MemoryMesh, via: number, filter: Partial<Search> = {}) =>
  (await mesh.settle(mesh.host(via).platform.audit.search({ limit: 500, ...filter }, { id: 'admin', role: 'admin' })))
    .items;
const targets = async (mesh: MemoryMesh, via: number) => (await search(mesh, via)).map(({ target }) => target);
const verify = (mesh: MemoryMesh, via = 1) =>
  mesh.settle(mesh.host(via).platform.audit.verify(undefined, new AbortController().signal));

/** Changes the lines of one of a host's files, or removes the file if no lines are left. */
async function tamper(mesh: MemoryMesh, host: number, change: (lines: string[]) => string[], index = 0): Promise<void> {
  const folder = mesh.host(host).folder('audit');
  const name = (await folder.list())[index]?.name ?? '';
  const lines = change(
    Buffer.from(await folder.read(name, 0, 1e6))
      .toString()
      .split(/(?<=\n)/),
  );
  await (lines.length === 0 ? folder.remove(name) : folder.put(name, Buffer.from(lines.join(''))));
}

async function holders(mesh: MemoryMesh): Promise<number[]> {
  const files = await Promise.all(mesh.running.map((host) => host.folder('audit').list()));
  return mesh.running.filter((_, index) => files[index]?.length).map(({ number }) => number);
}

async function restart(mesh: MemoryMesh, host: number): Promise<void> {
  mesh.kill(host);
  await mesh.restart(host);
  await mesh.advance(6_000);
}

it('keeps entries after their host is evicted and both first copies are lost', () =>
  onMesh({ hosts: 5 }, async (mesh) => {
    await record(mesh, 'a', 'b');
    const first = await holders(mesh);
    expect(first).toHaveLength(3);
    const via = mesh.hosts.find(({ number }) => !first.includes(number))?.number ?? 0;
    await mesh.run(via, { kind: 'member.evict', hostId: mesh.host(1).id });
    for (const host of first) {
      mesh.kill(host);
      await mesh.advance(20_000);
      expect(await targets(mesh, via)).toEqual(['b', 'a']);
    }
    expect((await verify(mesh, via)).hosts).toMatchObject([{ hostName: 'h1', entries: 2, copies: 2, problems: [] }]);
  }));

const edit = (lines: string[]) => lines.with(1, lines[1]?.replace('"ann"', '"bob"') ?? '');
const rewrite = ([first = '', second = '']: string[]) => [
  first,
  toLine({ ...JSON.parse(second), actor: 'bob', hash: undefined }).line.toString(),
];

it.each<[string, number, (lines: string[]) => string[], string, number]>([
  ['an edit', 1, edit, 'corrupt', 2],
  ['an edit of a copy', 2, edit, 'corrupt', 2],
  ['a removed line', 1, (lines) => lines.toSpliced(1, 1), 'corrupt', 2],
  ['a removed first line', 1, (lines) => lines.slice(1), 'corrupt', 1],
  ['truncation', 1, (lines) => lines.slice(0, 2), 'truncated', 3],
  ['a removed file', 1, () => [], 'truncated', 1],
  ['a rewritten chain', 1, rewrite, 'diverged', 2],
])('detects %s, and keeps the original and later entries', (_, host, change, kind, line) =>
  onMesh({ hosts: 3 }, async (mesh) => {
    await record(mesh, 'a', 'b', 'c');
    await tamper(mesh, host, change);
    await record(mesh, 'd');
    expect(await verify(mesh)).toMatchObject({
      isIntact: false,
      hosts: [{ problems: [{ kind, line, holder: `h${host}` }] }],
    });
    mesh.kill(1);
    expect(await targets(mesh, 3)).toEqual(['d', 'c', 'b', 'a']);
  }),
);

it('continues after a power loss left unfinished lines, and replaces a deleted copy', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    await record(mesh, 'a', 'b');
    await tamper(mesh, 1, (lines) => [...lines, '{"at":"20']);
    await tamper(mesh, 2, (lines) => lines.with(1, '{"a\0\0\0'));
    await tamper(mesh, 3, () => []);
    await restart(mesh, 1);
    await record(mesh, 'c');
    expect((await verify(mesh)).hosts).toMatchObject([{ entries: 3, copies: 3, problems: [] }]);
  }));

it('catches up after a full disk and a partition, and is silent afterwards', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    await record(mesh, 'a');
    mesh.partition([1], [2]);
    vi.spyOn(mesh.host(1).folder('audit'), 'append').mockRejectedValueOnce(
      new ShoalError('not-stored', verbatim('full')),
    );
    await record(mesh, 'b');
    await mesh.advance(20_000);
    mesh.heal();
    await mesh.advance(20_000);
    const read = vi.spyOn(mesh.host(2).folder('audit'), 'read');
    await mesh.advance(20_000);
    expect(read).not.toHaveBeenCalled();
    expect((await verify(mesh)).hosts).toMatchObject([{ entries: 2, copies: 2, problems: [] }]);
  }));

it('pages through several files, and detects a missing one', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const all = Array.from({ length: 2_000 }, (_, index) => String(index).padEnd(250, '.'));
    await record(mesh, ...all);
    const found = [...(await search(mesh, 1))];
    for (let page = 0; page < 4; page++)
      found.push(...(await search(mesh, 1, { cursor: found.slice(-1).map(cursorOf).join() })));
    expect(found.map(({ target }) => target)).toEqual(all.toReversed());
    expect((await verify(mesh)).isIntact).toBe(true);
    await tamper(mesh, 1, () => [], 1);
    expect((await verify(mesh)).hosts).toMatchObject([{ problems: [{ kind: 'gap' }] }]);
  }));

it('deletes entries after the retention period', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const day of [0, 80, 92]) {
      mesh.host(1).skewMs = day * DAY_MS;
      await record(mesh, `day ${day}`);
    }
    expect(await targets(mesh, 1)).toEqual(['day 92', 'day 80']);
    await mesh.run(1, { kind: 'audit.put', retentionDays: 7 });
    await record(mesh, 'now');
    expect(await targets(mesh, 1)).toEqual(['now', 'day 92']);
    expect((await verify(mesh)).isIntact).toBe(true);
  }));

it("counts a flood of denials without losing users' entries", () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { audit } = mesh.host(1).platform;
    for (let index = 0; index < 20_000; index++)
      audit.record({ source: '10.0.0.9', action: 'GET', target: `/${index}`, result: 'denied' });
    for (let index = 0; index < 5; index++) audit.record({ actor: 'bob', action: 'deploy', result: 'denied' });
    await record(mesh, 'a');
    await mesh.advance(60_000);
    expect((await verify(mesh)).hosts).toMatchObject([{ entries: 1_004 }]);
    expect(await search(mesh, 1, { text: '*' })).toMatchObject([{ source: '10.0.0.9', count: 19_000 }]);
    expect((await search(mesh, 1, { actor: 'bob' })).map(({ count }) => count)).toEqual([4, undefined]);
  }));

it("answers a team's search while another team floods the host with searches", () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
    const searchAs = (team: string) =>
      mesh.host(1).platform.audit.search({ limit: 1 }, { id: team, role: 'member', teams: [{ team, role: 'admin' }] });
    const flood = Promise.allSettled(Array.from({ length: 50 }, () => searchAs('red')));
    expect(await mesh.settle(searchAs('blue'))).toMatchObject({ missing: [] });
    expect((await mesh.settle(flood)).at(-1)).toMatchObject({
      reason: { message: expect.stringContaining('10 of the 32 audit log searches') },
    });
    expect(await mesh.settle(searchAs('red'))).toMatchObject({ missing: [] });
  }));

it('copies entries to a member that stays, before the drained ones are removed', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    await record(mesh, 'a');
    const old = await holders(mesh);
    const via = mesh.hosts.find(({ number }) => !old.includes(number))?.number ?? 0;
    for (const host of old) await mesh.finished(via, await drain(mesh, via, host));
    for (const host of old) mesh.kill(host);
    await mesh.advance(20_000);
    expect(await targets(mesh, via)).toEqual(['a']);
  }));
