import { type Duplex, Readable } from 'node:stream';
import type Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { tryJson } from '../../foundation/lib/core/try-json.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { readSlices } from '../../foundation/lib/read-slices.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import type { StreamDefinition } from '../../foundation/mesh/define-call.ts';

/** An idle stream sends a heartbeat this often, because a connection is closed after two minutes without traffic. */
const HEARTBEAT_MS = 30_000;
/** The longest record in JSON, if every character is escaped. */
const RECORD_CHARS_MAX = 6 * limits.logLineBytes + 1_024;

export interface RecordStreamDeps {
  readonly calls: Calls;
}

interface RecordRequest<Q, Schema> {
  readonly hostId: HostId;
  readonly definition: StreamDefinition<Q>;
  readonly request: Q;
  readonly schema: Schema;
}

/** Returns the function that writes records to another member's stream, no faster than that member reads. */
export const sendRecords =
  (batches: AsyncIterable<readonly object[]>, clock: Clock, signal: AbortSignal) =>
  (stream: Duplex): void => {
    Readable.from(jsonLines(batches, clock, signal))
      .on('error', (error) => stream.destroy(error))
      .pipe(stream);
    // The peer sends no data, but the stream must be read to detect that it was closed.
    stream.resume();
  };

/** Yields the records that another member sends. @throws ShoalError if the host refuses, is lost or sends an invalid record */
export async function* receiveRecords<Q, Schema extends Type.TSchema>(
  { calls }: RecordStreamDeps,
  { hostId, definition, request, schema }: RecordRequest<Q, Schema>,
  signal: AbortSignal,
): AsyncGenerator<readonly Type.Static<Schema>[]> {
  const parse = (line: string) => {
    const record = calls.accept(hostId, definition.method, schema, tryJson(line));
    if (record === undefined) throw invalidStream();
    return record;
  };
  const stream = await calls.open(hostId, definition, request, signal);
  const end = () => stream.destroy();
  signal.addEventListener('abort', end, { once: true });
  try {
    const decoder = new TextDecoder();
    let rest = '';
    for await (const chunk of readSlices(stream)) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
      rest = lines.pop() ?? '';
      if (rest.length > RECORD_CHARS_MAX) throw invalidStream();
      yield lines.map(parse);
    }
  } catch (cause) {
    throw cause instanceof ShoalError
      ? cause
      : new ShoalError('host-unreachable', msg('logs.connection-lost'), { cause });
  } finally {
    signal.removeEventListener('abort', end);
    stream.destroy();
  }
}

const invalidStream = () => new ShoalError('internal', msg('logs.invalid-stream'));

/** Encodes records as newline-delimited JSON, with an empty record as a heartbeat. */
async function* jsonLines(
  batches: AsyncIterable<readonly object[]>,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  for await (const records of withHeartbeat(batches, [{}], HEARTBEAT_MS, clock, signal)) {
    yield Buffer.from(records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  }
}

/** Yields the items, and `heartbeat` whenever none has arrived for `idleMs`. */
async function* withHeartbeat<T>(
  items: AsyncIterable<T>,
  heartbeat: T,
  idleMs: number,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<T> {
  const iterator = items[Symbol.asyncIterator]();
  try {
    let next = iterator.next();
    for (;;) {
      const waiting = new AbortController();
      const idle = pause(clock, idleMs, AbortSignal.any([signal, waiting.signal])).then(() => undefined);
      const result = await Promise.race([next, idle]);
      waiting.abort();
      if (result === undefined) {
        if (signal.aborted) return;
        yield heartbeat;
        continue;
      }
      if (result.done === true) return;
      yield result.value;
      next = iterator.next();
    }
  } finally {
    void iterator.return?.()?.catch(() => {});
  }
}
