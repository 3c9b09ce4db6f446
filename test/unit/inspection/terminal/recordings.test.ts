import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeFolder } from '../../../../agent/foundation/lib/folder-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { isRecorded } from '../../../../agent/inspection/terminal/core/shell-settings.ts';
import { type RecordedShell, Recordings } from '../../../../agent/inspection/terminal/recordings/recordings.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';

const hostId = '12D3KooWBhV9dp6FDvi3vSQ7Y2JH7nVd9yLuVdNtGv4CkKXy3h7m' as HostId;
const ULID = '01ARZ3NDEKTSV4RRFFQ69G5F';
const container = { id: `ct_${ULID}00`, name: 'team-web-0-abcd', stack: 'team', app: 'web' } as ContainerState;

function host(folder = new FakeFolder()) {
  const clock = new FakeClock();
  const eventKinds: string[] = [];
  const start = () =>
    new Recordings({
      teamOf: (stack) => stack,
      folder,
      clock,
      log: silentLog,
      hostId,
      hostName: 'h1',
      events: { record: ({ kind }) => eventKinds.push(kind) },
    });
  return { folder, clock, eventKinds, start };
}
const shell = (number: number): RecordedShell => ({
  id: `sh_${ULID}${String(number).padStart(2, '0')}`,
  container,
  command: ['sh'],
  tty: true,
  cols: 80,
  rows: 24,
  openedBy: 'admin',
});
const read = async (recordings: Recordings, id: string): Promise<string> => {
  const chunks: Uint8Array[] = [];
  for await (const chunk of await recordings.read(id)) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
};

describe('whether shells are recorded', () => {
  const stack = { name: 'team', createdAt: '' };
  it.each([
    { name: 'off by default', stack, settings: undefined, expected: false },
    { name: 'on for the mesh', stack, settings: { recordShells: 'on' as const }, expected: true },
    {
      name: 'on for the mesh, but off for the stack',
      stack: { ...stack, recordShells: 'off' as const },
      settings: { recordShells: 'on' as const },
      expected: false,
    },
    { name: 'on for the stack', stack: { ...stack, recordShells: 'on' as const }, settings: undefined, expected: true },
  ])('$name', ({ stack: of, settings, expected }) => {
    expect(isRecorded(of, settings)).toBe(expected);
  });
});

describe('recordings of a host', () => {
  it('are asciicast v2 files with timed output, resizes and the exit code', async () => {
    const { clock, start } = host();
    const recordings = start();
    const recording = await recordings.begin(shell(1));
    // Split a two-byte character across two chunks.
    await recording.output(Uint8Array.of(0x61, 0xc3));
    await clock.advance(1_500);
    await recording.output(Uint8Array.of(0xa9));
    await recording.resize(100, 40);
    await recording.end(3);
    const lines = (await read(recordings, shell(1).id)).trim().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      expect.objectContaining({ version: 2, width: 80, height: 24, title: 'team-web-0-abcd by admin' }),
      [0, 'o', 'a'],
      [1.5, 'o', '\u00e9'],
      [1.5, 'r', '100x40'],
      [1.5, 'm', 'exit 3'],
    ]);
    expect(await recordings.list()).toMatchObject([{ state: 'ended', exitCode: 3, openedBy: 'admin' }]);
  });

  it('survive an agent restart, and interrupted ones are marked', async () => {
    const { clock, start } = host();
    const first = start();
    await (await first.begin(shell(1))).end(0);
    const open = await first.begin(shell(2));
    await open.output(Buffer.from('half'));
    await clock.advance(1_000);
    const again = start();
    expect((await again.list()).map(({ state }) => state)).toEqual(['ended', 'broken-off']);
    expect(await read(again, shell(2).id)).toContain('half');
  });

  it('stop at the size limit with a marker and an event, while the shell continues', async () => {
    const { start, eventKinds } = host();
    const recordings = start();
    const recording = await recordings.begin(shell(1));
    for (let mib = 0; mib < 10; mib++) await recording.output(Buffer.alloc(1024 ** 2, 'x'));
    await recording.end(0);
    const [found] = await recordings.list();
    expect(found).toMatchObject({ isCut: true, state: 'ended' });
    expect(found?.sizeBytes).toBeLessThanOrEqual(limits.recordingBytes);
    expect(await read(recordings, shell(1).id)).toContain('the rest is not recorded');
    expect(eventKinds).toEqual(['recording.cut']);
  });

  it("are deleted oldest first when they exceed the host's limit", { tags: 'long' }, async () => {
    const { start } = host();
    const recordings = start();
    for (let number = 0; number < 40; number++) {
      const recording = await recordings.begin(shell(number));
      for (let mib = 0; mib < 7; mib++) await recording.output(Buffer.alloc(1024 ** 2, 'x'));
      await recording.end(0);
    }
    const left = await recordings.list();
    expect(left.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)).toBeLessThanOrEqual(limits.recordingsBytes);
    expect(left.at(-1)?.id).toBe(shell(39).id);
    expect(left.length).toBeLessThan(40);
  });

  it('fail to start and leave nothing behind if the disk is full', async () => {
    const folder = new FakeFolder();
    folder.append = folder.put = () =>
      Promise.reject(new ShoalError('not-stored', verbatim('No space left on device.')));
    const recordings = host(folder).start();
    await expect(recordings.begin(shell(1))).rejects.toMatchObject({ code: 'not-stored' });
    expect(await recordings.list()).toEqual([]);
  });

  it('cannot be deleted while the shell is open, and a deletion is recorded as an event', async () => {
    const { start, eventKinds } = host();
    const recordings = start();
    const recording = await recordings.begin(shell(1));
    await expect(recordings.remove(shell(1).id, 'admin')).rejects.toMatchObject({ code: 'conflict' });
    await recording.end(0);
    await recordings.remove(shell(1).id, 'admin');
    expect(eventKinds).toEqual(['recording.deleted']);
    await expect(recordings.read(shell(1).id)).rejects.toMatchObject({ code: 'not-found' });
  });
});
