import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type OpenLog, readLog } from '../../../../agent/foundation/docker/dockerode/read-log.ts';
import { LineJoiner } from '../../../../agent/inspection/logs/core/line-joiner.ts';
import { resumeTimeOf } from '../../../../agent/inspection/logs/core/log-keys.ts';
import { timestampKey } from '../../../../protocol/inspection/log-position.ts';

type Stream = 'stdout' | 'stderr';

interface Written {
  readonly stream: Stream;
  readonly at: string;
  readonly text: string;
  /** Whether Docker splits it into three messages, of which two are the same. */
  readonly isLong: boolean;
}

const streams = ['stdout', 'stderr'] as const;
const START_MS = Date.parse('2030-01-01T00:00:00Z');
const timeOf = (ms: number) => new Date(START_MS + ms).toISOString().replace('Z', '999998Z');

/** Each stream has its own clock, so the two are out of order. A step of 0 gives equal times. */
const logs = (steps: readonly number[], text: fc.Arbitrary<string>, maxLength: number) =>
  fc
    .array(
      fc.record({ stream: fc.constantFrom(...streams), stepMs: fc.constantFrom(...steps), text, isLong: fc.boolean() }),
      { minLength: 1, maxLength, size: 'max' },
    )
    .map((lines) => {
      const nowMs = { stdout: 0, stderr: 0 };
      return lines.map(({ stepMs, ...line }, index): Written => {
        nowMs[line.stream] += stepMs;
        return { ...line, text: line.text || `line ${index}`, at: timeOf(nowMs[line.stream]) };
      });
    });

const framesOf = ({ stream, at, text, isLong }: Written) =>
  (isLong ? [text, text, `${text}\n`] : [`${text}\n`]).map((part) => {
    const body = Buffer.from(`${at} ${part}`);
    return Buffer.concat([Buffer.from([stream === 'stdout' ? 1 : 2, 0, 0, 0, 0, 0, 0, body.length]), body]);
  });

const rotations = fc.array(fc.record({ after: fc.nat(40), count: fc.integer({ min: 1, max: 12 }) }), { maxLength: 3 });

/** Answers like Docker 20.10, which sends a follower the start of each new file twice. */
const dockerOf = (log: readonly Written[], replays: readonly { after: number; count: number }[]): OpenLog =>
  async function* ({ since, stream, tail = Infinity, follow }) {
    const from = since === undefined ? '' : timestampKey(since);
    const wanted = log.filter((line) => line.at >= from && (stream ?? line.stream) === line.stream);
    const frames = wanted.flatMap(framesOf).slice(-tail);
    for (const [index, frame] of frames.entries()) {
      yield frame;
      const replay = follow ? replays.find(({ after }) => after === index) : undefined;
      if (replay) yield Buffer.concat(frames.slice(Math.max(0, index + 1 - replay.count), index + 1));
    }
  };

/** Reads a log as the history does: each read continues after the last line that it has of each stream. */
function createReader() {
  const positions = { stdout: '', stderr: '' };
  const texts: Record<Stream, string[]> = { stdout: [], stderr: [] };
  async function read(open: OpenLog, follow: boolean): Promise<void> {
    const known = { ...positions };
    const since = resumeTimeOf(known);
    const joiner = new LineJoiner();
    for await (const messages of readLog(open, { follow, ...(since && { since }) }))
      for (const { stream, at, text } of messages.flatMap((message) => joiner.push(message) ?? [])) {
        if (at <= known[stream]) continue;
        positions[stream] = at;
        texts[stream].push(text);
      }
  }
  return { texts, read };
}

const textsOf = (log: readonly Written[]) =>
  Object.fromEntries(
    streams.map((stream) => [
      stream,
      log.filter((line) => line.stream === stream).map(({ text, isLong }) => (isLong ? text.repeat(3) : text)),
    ]),
  );

const reads = fc.array(fc.record({ length: fc.nat(16), follow: fc.boolean(), rotations }), { maxLength: 4 });

it('a reader that continues a log gets each line once, also with equal times, streams out of order and rotations', () =>
  fc.assert(
    fc.property(logs([0, 0, 1, 50], fc.constant(''), 7), reads, async (log, partial) => {
      const { texts, read } = createReader();
      for (const { length, follow, rotations: replays } of partial.toSorted((a, b) => a.length - b.length))
        await read(dockerOf(log.slice(0, length), replays), follow);
      await read(dockerOf(log, []), false);
      expect(texts).toEqual(textsOf(log));
    }),
    { numRuns: 300 },
  ));

it('lines that are the same in time and text are all kept', () =>
  fc.assert(
    fc.property(logs([0, 0, 1], fc.constantFrom('a', 'b'), 30), reads, async (log, partial) => {
      const { texts, read } = createReader();
      for (const { length, follow } of partial.toSorted((a, b) => a.length - b.length))
        await read(dockerOf(log.slice(0, length), []), follow);
      await read(dockerOf(log, []), true);
      expect(texts).toEqual(textsOf(log));
    }),
  ));

it('a follower loses no line when the clock is set back', () =>
  fc.assert(
    fc.property(logs([1, 7, -500], fc.constant(''), 30), async (log) => {
      const { texts, read } = createReader();
      await read(dockerOf(log, []), true);
      expect(texts).toEqual(textsOf(log));
    }),
  ));
