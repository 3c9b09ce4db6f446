import { ShoalError } from '../../../../protocol/errors.ts';
import { timestampKey } from '../../../../protocol/inspection/log-position.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { LogMessage, LogRange } from '../engine.ts';
import { fingerprintOf, nextNanosecond, ReplayFilter, UniqueTimes } from './exact-log.ts';
import { LogFrameReader } from './log-frames.ts';

const ATTEMPTS_MAX = 3;
/** More messages than Docker keeps of a container. */
const MESSAGES_MAX = 2 ** 18;
/** Docker 20.10 finds a line again by chance after some hundreds, so only a count shows whether a shorter tail is whole. */
const COUNTED_MAX = 4_096;
/** With this `since`, Docker parses its log and sends only errors. */
const NEVER = '2200-01-01T00:00:00Z';

/** Requests a part of a container's log from Docker. */
export type OpenLog = (range: LogRange) => AsyncIterable<Buffer>;

/** Reads a container's log. Each message comes once, and each line of a stream has a time of its own. */
export async function* readLog(open: OpenLog, asked: LogRange): AsyncGenerator<readonly LogMessage[]> {
  const since = asked.since === undefined ? '' : timestampKey(asked.since);
  // `since` can be a time that `UniqueTimes` has assigned, which is a little later than Docker's.
  const range = since === '' ? asked : { ...asked, since: new Date(Math.max(0, Date.parse(since) - 1)).toISOString() };
  const replays = asked.follow ? new ReplayFilter((message) => countInLog(open, message)) : undefined;
  const times = new UniqueTimes();
  for await (const batch of readPastDamage(open, range)) {
    const fresh = replays === undefined ? batch : await replays.filter(batch);
    const messages = fresh.map((message) => times.assign(message)).filter(({ at }) => at >= since);
    if (messages.length > 0) yield messages;
  }
}

async function countInLog(open: OpenLog, wanted: LogMessage): Promise<number> {
  const fingerprint = fingerprintOf(wanted);
  const frames = new LogFrameReader();
  let count = 0;
  for await (const chunk of open({ follow: false, since: wanted.at, stream: wanted.stream })) {
    const messages = frames.push(chunk);
    count += messages.filter((message) => fingerprintOf(message) === fingerprint).length;
    if (count > 0 && (messages.at(-1)?.at ?? '') > wanted.at) break;
  }
  return count;
}

/**
 * Reads a container's log, also past a line that a power cut or a full disk has damaged. At such a line, even if it is older than
 * `since`, Docker gives up or skips hundreds of lines without an error. Only `tail` starts behind it. A message marks the place.
 */
async function* readPastDamage(open: OpenLog, asked: LogRange): AsyncGenerator<readonly LogMessage[]> {
  const { since, until, stream, tail, follow } = asked;
  const newestAt = stream === undefined && tail !== 0 ? (await peek(open, { tail: 1 })).at : undefined;
  const isNewestAsked =
    newestAt !== undefined &&
    newestAt >= timestampKey(since ?? newestAt) &&
    newestAt <= timestampKey(until ?? newestAt);
  // A followed log has no end at which to notice that the newest message was skipped.
  const isDamaged = isNewestAsked && follow && !(await isReadable(open, newestAt, tail));
  let dueAt = isNewestAsked && (isDamaged || !follow) ? newestAt : '';
  let range = { ...asked, follow: follow && !isDamaged };
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const frames = new LogFrameReader();
    let last: LogMessage | undefined;
    for await (const chunk of open(range)) {
      const messages = frames.push(chunk);
      last = messages.at(-1) ?? last;
      if (messages.some(({ at }) => at >= dueAt)) dueAt = '';
      if (messages.length > 0) yield messages;
      if (frames.hasFailed) break;
    }
    if (!frames.hasFailed && dueAt === '' && range.follow === follow) {
      const rest = frames.end();
      if (rest.length > 0) yield rest;
      return;
    }
    const readable = await countReadable(open, newestAt);
    range = { ...range, follow, tail: Math.min(readable, tail ?? Infinity) };
    dueAt = '';
    if (last === undefined) continue;
    // Every read gives the notice the same time, so that a reader who continues gets it once.
    const at = nextNanosecond(last.at);
    range = { ...range, since: nextNanosecond(at) };
    const bytes = Buffer.from(`[shoal] ${formatMessage(msg('docker.log-damaged'))}`);
    if (readable < MESSAGES_MAX) yield [{ stream: last.stream, at, bytes, isLineEnd: true }];
  }
  throw new ShoalError('engine-unavailable', msg('docker.log-damaged'));
}

/** Finds how many messages at the end of the log Docker can read. It tries small numbers first, which cost least. */
async function countReadable(open: OpenLog, newestAt: string | undefined): Promise<number> {
  let good = 0;
  let bad = MESSAGES_MAX + 1;
  while (good + 1 < bad) {
    const tail = Math.min(8 * good + 8, Math.floor((good + bad) / 2));
    if (await (tail <= COUNTED_MAX ? isWhole(open, tail) : isReadable(open, newestAt, tail))) good = tail;
    else bad = tail;
  }
  return good;
}

async function isWhole(open: OpenLog, tail: number): Promise<boolean> {
  const frames = new LogFrameReader();
  let count = 0;
  for await (const chunk of open({ follow: false, tail })) count += frames.push(chunk).length;
  return count + frames.end().length >= tail;
}

/** Checks whether Docker gets from the start of the log, or of its tail, to the newest message. */
async function isReadable(open: OpenLog, newestAt: string | undefined, tail: number | undefined): Promise<boolean> {
  const { at, hasFailed } = await peek(open, { since: newestAt ?? NEVER, ...(tail !== undefined && { tail }) });
  return newestAt === undefined ? !hasFailed : at !== undefined;
}

/** Returns the time of the first whole message in a range. */
async function peek(open: OpenLog, range: Omit<LogRange, 'follow'>) {
  const frames = new LogFrameReader();
  for await (const chunk of open({ ...range, follow: false })) {
    const [first] = frames.push(chunk);
    if (first !== undefined) return { at: first.at, hasFailed: false };
  }
  return { at: undefined, hasFailed: frames.hasFailed };
}
