// Calls between threads deliver their arguments, results and errors intact. They can be cancelled, and they never hang when
// the other thread exits.

import { MessageChannel } from 'node:worker_threads';
import { afterEach, describe, expect, it } from 'vitest';
import { type Log, silentLog } from '../../../../agent/foundation/lib/log.ts';
import { type CallerOptions, callerOf, type MethodOf } from '../../../../agent/images/registry/thread/caller.ts';
import { serve } from '../../../../agent/images/registry/thread/serve.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { waitFor } from '../../../framework/wait.ts';

/** The object that the tests call. */
class Target {
  readonly cancelled: unknown[] = [];
  reported: unknown;

  async double(text: string): Promise<string> {
    return `${text}${text}`;
  }

  async reverse(bytes: Uint8Array): Promise<Uint8Array> {
    return bytes.toReversed();
  }

  async refuse(): Promise<void> {
    throw new ShoalError('conflict', verbatim('It is taken.'), {
      fieldErrors: [{ pointer: '/name', detail: verbatim('taken') }],
    });
  }

  async break(): Promise<void> {
    throw new TypeError('secret details');
  }

  async count(to: number, onNumber: (n: number) => void): Promise<string> {
    for (let n = 1; n <= to; n++) onNumber(n);
    return 'counted';
  }

  async report(_to: string, error: Error): Promise<void> {
    this.reported = error;
  }

  async uncloneable(): Promise<unknown> {
    return () => 'a function';
  }

  /** Settles only when the signal is aborted. */
  wait(signal: AbortSignal): Promise<string> {
    return new Promise((resolve) => {
      const onAbort = () => {
        this.cancelled.push(signal.reason);
        resolve('cancelled');
      };
      if (signal.aborted) onAbort();
      else signal.addEventListener('abort', onAbort);
    });
  }

  /** Returns immediately and keeps running until the signal is aborted. */
  async begin(signal: AbortSignal): Promise<number> {
    signal.addEventListener('abort', () => this.cancelled.push(signal.reason));
    return 7;
  }

  async hidden(): Promise<string> {
    return 'not for others';
  }
}

const methods = [
  'double',
  'reverse',
  'refuse',
  'break',
  'count',
  'report',
  'uncloneable',
  'wait',
  'begin',
] as const satisfies readonly MethodOf<Target>[];

const channels: MessageChannel[] = [];

function connected(options: CallerOptions<(typeof methods)[number]> = {}, log: Log = silentLog) {
  const channel = new MessageChannel();
  channels.push(channel);
  const target = new Target();
  serve(channel.port2, target, methods, log);
  return { target, channel, remote: callerOf<Target>(channel.port1, methods, options) };
}

afterEach(() => {
  for (const { port1 } of channels.splice(0)) port1.close();
});

describe('calls between threads', () => {
  it('deliver arguments and results concurrently', async () => {
    const { remote } = connected();
    const texts = Array.from({ length: 200 }, (_, n) => `${n};`);
    await expect(Promise.all(texts.map((text) => remote.double(text)))).resolves.toEqual(
      texts.map((text) => text + text),
    );
    await expect(remote.reverse(new Uint8Array([1, 2, 3]))).resolves.toEqual(new Uint8Array([3, 2, 1]));
  });

  it('fail with the code, message and field errors of a ShoalError', async () => {
    const { remote } = connected();
    const error = await remote.refuse().catch((e: unknown) => e);
    expect(error).toBeInstanceOf(ShoalError);
    expect(error).toMatchObject({
      code: 'conflict',
      message: 'It is taken.',
      fieldErrors: [{ pointer: '/name', detail: verbatim('taken') }],
    });
  });

  it('fail as internal for any other error, which the serving side logs', async () => {
    const logged: object[] = [];
    const { remote } = connected({}, { ...silentLog, error: (fields) => logged.push(fields) });
    const error = await remote.break().catch((e: unknown) => e);
    expect(error).toMatchObject({ code: 'internal' });
    expect(String(error)).not.toContain('secret');
    expect(logged).toEqual([{ error: new TypeError('secret details'), method: 'break' }]);
    await expect(remote.uncloneable()).rejects.toMatchObject({ code: 'internal' });
  });

  it('invoke callbacks in order and before the result', async () => {
    const { remote } = connected();
    const numbers: number[] = [];
    const result = remote.count(3, (n) => numbers.push(n)).then((text) => [text, ...numbers]);
    await expect(result).resolves.toEqual(['counted', 1, 2, 3]);
  });

  it('keep the code of an error that is passed as an argument', async () => {
    const { remote, target } = connected();
    await remote.report('reader', new ShoalError('upstream-denied', verbatim('No.')));
    expect(target.reported).toBeInstanceOf(ShoalError);
    expect(target.reported).toMatchObject({ code: 'upstream-denied', message: 'No.' });
  });

  it('forward an abort and settle with the result of the target', async () => {
    const { remote, target } = connected();
    const stop = new AbortController();
    const waiting = remote.wait(stop.signal);
    await remote.double('reached');
    stop.abort(new ShoalError('superseded', verbatim('Something better came.')));
    await expect(waiting).resolves.toBe('cancelled');
    expect(target.cancelled).toMatchObject([{ code: 'superseded' }]);
    await expect(remote.wait(AbortSignal.abort())).resolves.toBe('cancelled');
    expect(target.cancelled[1]).toMatchObject({ code: 'interrupted' });
  });

  it('release the signal when they return, unless they are lasting', async () => {
    const brief = connected();
    const lasting = connected({ lasting: ['begin'] });
    const stop = new AbortController();
    await expect(brief.remote.begin(stop.signal)).resolves.toBe(7);
    await expect(lasting.remote.begin(stop.signal)).resolves.toBe(7);
    stop.abort();
    await waitFor('the late abort', () => lasting.target.cancelled.length === 1);
    await brief.remote.double('reached');
    expect(brief.target.cancelled).toEqual([]);
  });

  it('are limited in number, and lasting calls count until their signal is aborted', async () => {
    const { remote } = connected({ lasting: ['begin'], maxCalls: 2 });
    const stop = new AbortController();
    await remote.begin(stop.signal);
    const waiting = remote.wait(stop.signal);
    await expect(remote.double('x')).rejects.toMatchObject({ code: 'rate-limited' });
    stop.abort();
    await waiting;
    await expect(remote.double('x')).resolves.toBe('xx');
  });

  it('cannot reach an unlisted method', async () => {
    const { channel } = connected();
    const curious = callerOf<Target>(channel.port1, ['hidden']);
    await expect(curious.hidden()).rejects.toMatchObject({ code: 'internal' });
    const nosy = callerOf<{ constructor(): Promise<void> }>(channel.port1, ['constructor']);
    await expect(nosy.constructor()).rejects.toMatchObject({ code: 'internal' });
  });

  it('fail as not-ready when the port closes, which also cancels running calls', async () => {
    const { remote, target, channel } = connected();
    const waiting = remote.wait(new AbortController().signal);
    await remote.double('reached');
    channel.port1.close();
    await expect(waiting).rejects.toMatchObject({ code: 'not-ready' });
    await expect(remote.double('x')).rejects.toMatchObject({ code: 'not-ready' });
    await waitFor('the cancel', () => target.cancelled.length === 1);
  });
});
