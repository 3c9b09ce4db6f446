import { describe, expect, it } from 'vitest';
import { accessLogFields } from '../../../agent/ingress/core/proxy-state.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { FakeFolder } from '../../../agent/lib/folder-fake.ts';
import { AccessSource } from '../../../agent/logs/access/access-source.ts';
import { AccessStore, logKeyOf } from '../../../agent/logs/access/access-store.ts';
import { accessLineOf, headerLine, scanPage } from '../../../agent/logs/core/access-lines.ts';
import { forwardedAccessLine, syslogMessage } from '../../../agent/logs/core/forwarded-line.ts';
import type { AccessLogRequest } from '../../../protocol/schemas/access-log.ts';
import { callsOver } from '../../framework/calls-over.ts';
import { accessLine } from '../../framework/synthetic-access-log.ts';

const MiB = 1024 ** 2;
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
    expect(syslogMessage(forwardedAccessLine(accessLine(), { group: 'shop', app: 'web' }))).toMatch(
      /^<14>1 \S+ h001 shop\/web shop-web-0-7k2q - \[.* stream="access"\] 203\.0\.113\.9 GET shop\.test\/ 200 /,
    );
  });
});

it('a team with many busy apps pushes out neither another team nor its own quiet app', async () => {
  const files = new AccessStore(new FakeFolder());
  const write = async (key: string, bytes: number) => {
    await files.append(key, new Uint8Array(bytes), 0);
    await files.trim(12 * MiB, (name) => name.split('-')[0]);
  };
  for (let count = 0; count < 5; count++) await write('a-web', MiB);
  await write('b-quiet', 100);
  for (let count = 0; count < 40; count++) await write(`b-busy${count % 10}`, MiB);
  const kept = (key: string) => files.find(key)?.segments.length ?? 0;
  expect([kept('a-web'), kept('b-quiet')]).toEqual([5, 1]);
  expect(Array.from({ length: 10 }, (_, index) => kept(`b-busy${index}`)).reduce((a, b) => a + b)).toBe(6);
});

describe("a host's log of several files", () => {
  const key = logKeyOf('uid');
  const base = { group: 'shop', appUid: 'uid', follow: false, isGuest: false };

  /** Stores 3,000 lines with the times 0 to 2,999, in three files. */
  async function setUp() {
    const files = new AccessStore(new FakeFolder());
    for (let batch = 0; batch < 3; batch++) {
      const times = Array.from({ length: 1_000 }, (_, index) => batch * 1_000 + index);
      const lines = times.map((timeMs) =>
        line({ timeMs, status: timeMs === 5 ? 500 : 200, target: 'x'.repeat(1_100) }),
      );
      await files.append(key, Buffer.from(header + lines.join('')), (batch + 1) * 1_000);
    }
    const source = new AccessSource({ files, calls: callsOver(), hostName: 'h1', clock: new FakeClock() });
    const open = (request: Partial<AccessLogRequest>) =>
      source.read({ ...base, ...request }, new AbortController().signal);
    const read = async (request: Partial<AccessLogRequest>) =>
      (await Array.fromAsync(open(request)))
        .flat()
        .flatMap(({ entry }) => (entry?.type === 'line' ? Date.parse(entry.at) : (entry?.kind ?? [])));
    return { files, open, read };
  }
  const from = (first: number) => Array.from({ length: 3_000 - first }, (_, index) => first + index);

  it('is read whole, from a time, or from its end', async () => {
    const { read } = await setUp();
    expect(await read({})).toEqual(from(0));
    expect(await read({ sinceMs: 1_990 })).toEqual(from(1_990));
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
    const { files, read } = await setUp();
    await files.trim(2.5 * MiB, () => '');
    expect(await read({})).toEqual(['rotated', ...from(1_000)]);
    expect(await read({ cursor: { segment: 1_000, offset: 0, header: '' } })).toEqual(['rotated', ...from(1_000)]);
    expect(await read({ tail: 2 })).toEqual(from(2_998));
  });

  it('has readers left for admins when a team has used its share', async () => {
    const { open } = await setUp();
    for (let count = 0; count < 64; count++) open({ isGuest: true });
    expect(() => open({ isGuest: true })).toThrow(/No more access log streams/);
    expect(() => open({})).not.toThrow();
  });
});
