import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeFolder } from '../../../../agent/foundation/lib/folder-fake.ts';
import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';
import {
  type ContainerLine,
  octetCounted,
  syslogMessage,
} from '../../../../agent/inspection/logs/core/forwarded-line.ts';
import { SEGMENT_BYTES, Segments } from '../../../../agent/inspection/logs/core/segments.ts';
import { FakeCollectors } from '../../../../agent/inspection/logs/forwarding/collector-fake.ts';
import { Forwarder } from '../../../../agent/inspection/logs/forwarding/forwarder.ts';
import { Spool } from '../../../../agent/inspection/logs/forwarding/spool.ts';

const line = (text: string, change: Partial<ContainerLine> = {}): ContainerLine => ({
  at: '2026-01-31T12:00:00.123456789Z',
  host: 'h1',
  stack: 'team',
  app: 'web',
  replica: 2,
  version: 3,
  container: 'team-web-2-abcd',
  containerId: 'ct_1',
  stream: 'stdout',
  text,
  ...change,
});

describe('a syslog message', () => {
  it('follows RFC 5424, with a timestamp in microseconds', () => {
    expect(syslogMessage(line('hello'))).toBe(
      '<14>1 2026-01-31T12:00:00.123456Z h1 team/web team-web-2-abcd - [shoal@32473 stack="team" app="web" replica="2" ' +
        'version="3" container="team-web-2-abcd" containerId="ct_1" stream="stdout"] hello',
    );
  });

  it('does not report stderr as an error, and escapes special characters in values', () => {
    const message = syslogMessage(line('x', { stream: 'stderr', container: 'a"]\\ b' }));
    expect(message).toMatch(/^<14>1 \S+ h1 team\/web a"]\\_b - /);
    expect(message).toContain('container="a\\"\\]\\\\ b"');
  });

  it('keeps the severity of a message from /dev/log only', () => {
    expect(syslogMessage(line('crit db: down', { source: 'syslog' }))).toMatch(/^<10>1 /);
    expect(syslogMessage(line('crit db: down', { source: '/log/a' }))).toMatch(/^<14>1 /);
  });

  it('is counted in bytes, not in characters', () => {
    expect(octetCounted('caf\u00e9')).toBe('5 caf\u00e9');
  });
});

describe('the segments of a spool', () => {
  it('are dropped oldest first when the spool is full, and their unsent lines are counted', () => {
    const segments = new Segments(3 * SEGMENT_BYTES, []);
    const fill = (lines: number) => {
      const segment = segments.appendTarget();
      segment.sizeBytes += SEGMENT_BYTES;
      segment.lines += lines;
    };
    for (const lines of [10, 20, 30]) fill(lines);
    expect(segments.dropOverflow()).toEqual([]);
    expect(segments.markSent(1, 100, 4)).toBeUndefined();
    fill(40);
    fill(50);
    expect(segments.dropOverflow()).toEqual([
      { number: 1, lostLines: 6 },
      { number: 2, lostLines: 20 },
    ]);
    expect(segments.markSent(1, 100, 4)).toBeUndefined();
    expect(segments.markSent(3, SEGMENT_BYTES, 30)).toBe(3);
  });

  it('are resumed after a restart, but not appended to', () => {
    const segments = new Segments(SEGMENT_BYTES, [{ number: 7, sizeBytes: 100, lines: 3 }]);
    segments.resume(7, 40);
    expect(segments.waitingBytes).toBe(60);
    expect(segments.appendTarget().number).toBe(8);
  });
});

describe('a forwarder', () => {
  const URL = 'http://collector/';
  function host() {
    const [folder, store, collectors] = [new FakeFolder(), new FakeStore(), new FakeCollectors()];
    const clock = new FakeClock();
    const start = (maxBytes = 64 * 1024 ** 2, teamCount = 1) =>
      new Forwarder({
        name: 'main',
        hostName: 'h1',
        folder,
        store,
        clock,
        maxBytes,
        teamOf: (stack) => stack,
        teamCount: () => teamCount,
        open: () => collectors.open({ url: URL, verify: true }),
      });
    const texts = () => (collectors.lines.get(URL) ?? []).map(({ text }) => text);
    return { start, collectors, clock, texts, folder };
  }

  it('sends lines in order, without duplicates after a clean restart', async () => {
    const { start, clock, texts, folder } = host();
    const first = start();
    await first.add('ct_1', [line('one'), line('two', { at: '2026-01-31T12:00:01.000000000Z' })]);
    await clock.advance(2_000);
    expect(texts()).toEqual(['one', 'two']);
    expect(first.progress).toMatchObject({ state: 'connected', sentLines: 2, waitingBytes: 0 });
    await first.stop();
    const second = start();
    expect(await second.position('ct_1')).toBe('2026-01-31T12:00:01.000000000Z');
    await clock.advance(2_000);
    expect(texts()).toEqual(['one', 'two']);
    expect(await folder.list()).toEqual([]);
    await second.stop();
  });

  it('keeps lines while the collector is down, even across an agent restart', async () => {
    const { start, clock, collectors, texts } = host();
    collectors.dead.add(URL);
    const first = start();
    await first.add('ct_1', [line('kept')]);
    await clock.advance(5_000);
    expect(first.progress).toMatchObject({
      state: 'behind',
      detail: 'Cannot send logs to collector: the collector did not respond in time',
      codedDetail: { code: 'logs.collector-unavailable' },
    });
    const stopping = first.stop();
    await clock.advance(1_000);
    await stopping;
    collectors.dead.clear();
    const second = start();
    await clock.advance(5_000);
    expect(texts()).toEqual(['kept']);
    await second.stop();
  });

  it("keeps other teams' lines during a flood, and takes the team's lines again once they are sent", async () => {
    const { start, clock, collectors, texts } = host();
    collectors.dead.add(URL);
    const forwarder = start(2 * SEGMENT_BYTES, 2);
    await forwarder.add('ct_2', [line('before', { stack: 'quiet' })]);
    for (let at = 0; at < 400; at++) await forwarder.add('ct_1', [line('é'.repeat(5_000))]);
    await forwarder.add('ct_2', [line('during', { stack: 'quiet' })]);
    collectors.dead.clear();
    await clock.advance(60_000);
    await forwarder.add('ct_1', [line('after')]);
    await clock.advance(2_000);
    const loss = expect.stringMatching(`^${forwarder.progress.droppedLines} log lines`);
    expect(texts().filter((text) => !text.startsWith('é'))).toEqual([loss, 'before', 'during', 'after']);
    await forwarder.stop();
  });

  it('drops the oldest lines when the spool is full, and reports their number to the collector', async () => {
    const { start, clock, collectors, texts } = host();
    collectors.dead.add(URL);
    const forwarder = start(SEGMENT_BYTES);
    const long = 'x'.repeat(10_000);
    for (let at = 0; at < 400; at++) await forwarder.add('ct_1', [line(`${at} ${long}`)]);
    await clock.advance(2_000);
    const { state, droppedLines } = forwarder.progress;
    expect(state).toBe('dropped');
    expect(droppedLines).toBeGreaterThan(100);
    collectors.dead.clear();
    await clock.advance(300_000);
    expect(texts()[0]).toContain(`${droppedLines} log lines from this host were dropped`);
    expect(texts()).toHaveLength(1 + 400 - droppedLines);
    expect(texts().at(-1)).toMatch(/^399 /);
    await forwarder.stop();
  });
});

it('a spool keeps the lines that are being written while the earlier ones are marked as sent', async () => {
  const folder = new FakeFolder();
  const spool = await Spool.open({
    name: 'http',
    folder,
    store: new FakeStore(),
    clock: new FakeClock(),
    maxBytes: SEGMENT_BYTES,
    teamOf: () => undefined,
    teamCount: () => 0,
    onLost: () => {},
    onLines: () => {},
  });
  await spool.add('ct_1', [line('first')]);
  await spool.flush();
  const batch = (await spool.next()) ?? expect.unreachable();
  await spool.add('ct_1', [line('second')]);
  const [began, disk] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const append = folder.append.bind(folder);
  folder.append = async (...args) => {
    await append(...args);
    began.resolve();
    await disk.promise;
  };
  const flushed = spool.flush();
  await began.promise;
  const marked = spool.markSent(batch);
  disk.resolve();
  await Promise.all([flushed, marked]);
  expect((await spool.next())?.lines).toMatchObject([{ text: 'second' }]);
});
