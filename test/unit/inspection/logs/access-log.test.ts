import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeFolder } from '../../../../agent/foundation/lib/folder-fake.ts';
import { AccessSource } from '../../../../agent/inspection/logs/access/access-source.ts';
import { accessLineOf, headerLine, scanPage } from '../../../../agent/inspection/logs/core/access-lines.ts';
import { forwardedAccessLine, syslogMessage } from '../../../../agent/inspection/logs/core/forwarded-line.ts';
import { logKeyOf } from '../../../../agent/inspection/logs/core/log-keys.ts';
import { fakeLogStorage } from '../../../../agent/inspection/logs/history/log-storage-fake.ts';
import { SegmentStore } from '../../../../agent/inspection/logs/history/segment-store.ts';
import { accessLogFields } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import type { AccessLogRequest } from '../../../../protocol/schemas/inspection/access-log.ts';
import { callsOver } from '../../../framework/calls-over.ts';
import { accessLine } from '../../../framework/synthetic-access-log.ts';

const header = `${headerLine('0123456789ab', 0)}\n`;
const line = (fields: Record<string, string | number>) =>
  `${accessLogFields.map((field) => fields[field] ?? '').join('\t')}\n`;

describe('a stored line', () => {
  const parse = (text: string) =>
    scanPage(Buffer.from(header + text, 'latin1'), '', {}).lines.map((raw) => accessLineOf(raw, 'h1'));

  it('loses its terminal escapes, its text direction and its invalid UTF-8', () => {
    const hostile = { timeMs: 1, target: '/\x1b[2J\xff', userAgent: 'a\r\xc2\x9b\xe2\x80\xaeb', referer: '\xc3\xa9' };
    expect(parse(line(hostile))).toMatchObject([
      { path: '/%1B[2J\ufffd', userAgent: 'a%0D%C2%9B%E2%80%AEb', referer: '\u00e9' },
    ]);
  });

  it('is found between damaged lines', () => {
    const text = `\0\0\0\n1\tshort\n${line({ timeMs: 1e20 })}${line({ timeMs: 2, target: '/ok' })}3\ttorn`;
    expect(parse(text)).toMatchObject([{ path: '/ok' }]);
  });

  it('is marked as an access log line for syslog', () => {
    expect(syslogMessage(forwardedAccessLine(accessLine(), { stack: 'shop', app: 'web' }))).toMatch(
      /^<14>1 \S+ h001 shop\/web shop-web-0-7k2q - \[.* stream="access"\] 203\.0\.113\.9 GET shop\.test\/ 200 /,
    );
  });
});

describe.each([false, true])("a host's log of several files (compressed: %s)", (isCompressed) => {
  const key = logKeyOf('uid');
  const base = { stack: 'shop', appUid: 'uid', follow: false };

  /** Stores 3,000 lines with the times 0 to 2,999, in three files. */
  async function setUp() {
    const [folder, clock] = [new FakeFolder(), new FakeClock()];
    const baseMs = clock.nowMs();
    for (let batch = 0; batch < 3; batch++) {
      const times = Array.from({ length: 1_000 }, (_, index) => batch * 1_000 + index);
      const lines = times.map((timeMs) =>
        line({ timeMs: baseMs + timeMs, status: timeMs === 5 ? 500 : 200, target: 'x'.repeat(1_100) }),
      );
      const name = `${key}.${String(baseMs + (batch + 1) * 1_000).padStart(15, '0')}.${batch}.log`;
      await folder.append(name, Buffer.from(header + lines.join('')));
    }
    const storage = { ...fakeLogStorage, folder, clock };
    const files = new SegmentStore(storage);
    if (isCompressed) await files.tidy(() => '');
    const source = new AccessSource({ files, calls: callsOver(), hostName: 'h1', clock });
    const open = (request: Partial<AccessLogRequest>) =>
      source.read({ ...base, ...request }, new AbortController().signal);
    const read = async (request: Partial<AccessLogRequest>) =>
      (await Array.fromAsync(open(request)))
        .flat()
        .flatMap(({ entry }) => (entry?.type === 'line' ? Date.parse(entry.at) - baseMs : (entry?.kind ?? [])));
    return { files, open, read, storage, baseMs };
  }
  const from = (first: number) => Array.from({ length: 3_000 - first }, (_, index) => first + index);

  it('is read whole, from a time, or from its end', async () => {
    const { read, baseMs } = await setUp();
    expect(await read({})).toEqual(from(0));
    expect(await read({ sinceMs: baseMs + 1_990 })).toEqual(from(1_990));
    expect(await read({ tail: 1_500 })).toEqual(from(1_500));
    expect(await read({ tail: 1, status: '5xx' })).toEqual([5]);
  });

  it('continues in the middle of a batch', async () => {
    const { open, read } = await setUp();
    const [first = []] = await Array.fromAsync(open({}));
    const cursor = first.at(-1)?.cursor;
    expect(await read({ ...(cursor && { cursor }) })).toEqual(from(first.length - 1));
  });

  it('says that older lines were deleted, to the readers who asked for them', async () => {
    const { files, read, storage, baseMs } = await setUp();
    storage.maxBytes = 40 * 1024;
    await files.tidy(() => '');
    expect(await read({})).toEqual(['rotated', ...from(1_000)]);
    expect(await read({ cursor: { segment: baseMs + 1_000, offset: 0, header: '' } })).toEqual([
      'rotated',
      ...from(1_000),
    ]);
    expect(await read({ tail: 2 })).toEqual(from(2_998));
  });

  it('has readers left for admins when a user has used their share', async () => {
    const { open } = await setUp();
    const tenant = { user: 'gus', teams: [], isAdmin: false, teamCount: 0 };
    for (let count = 0; count < 39; count++) open({ tenant });
    expect(() => open({ tenant })).toThrow('gus already uses 39 of the 128 access log streams');
    expect(() => open({})).not.toThrow();
  });
});
