import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { callAs } from '../../../../agent/foundation/lib/calling-team.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { eventually, Mesh, ping, type TestAgent } from './world.ts';
import { FakeWorld, Libp2pWorld } from './worlds.ts';

const options = { timeoutMs: 5_000 };
const empty = new Uint8Array();

/** Creates a body in which each byte depends on its position. */
const patterned = (length: number): Uint8Array => Uint8Array.from({ length }, (_, index) => (index * 31) % 251);

describe.each([
  ['memory', () => new FakeWorld()],
  ['libp2p', () => new Libp2pWorld()],
] as const)('calls over %s', (_, newWorld) => {
  let mesh: Mesh;
  let a: TestAgent;
  let b: TestAgent;
  beforeEach(async () => {
    mesh = new Mesh(newWorld());
    a = await mesh.member();
    b = await mesh.member();
  });
  afterEach(() => mesh.stopAll());

  it('returns the result of the handler, and passes it the id of the caller', async () => {
    b.transport.handle('whoami', async (from, body) => Buffer.concat([Buffer.from(from), body]));
    const response = await a.transport.call(b.hostId, 'whoami', Buffer.from('!'), options);
    expect(Buffer.from(response).toString()).toBe(`${a.hostId}!`);
  });

  it.each([
    [
      'a ShoalError',
      new ShoalError('conflict', verbatim('taken'), { fieldErrors: [{ pointer: '/a', detail: verbatim('b') }] }),
      'conflict',
      'taken',
      1,
    ],
    [
      'any other error',
      new Error('secret path'),
      'internal',
      "The host failed to handle the request. See its agent's log.",
      0,
    ],
  ])('carries %s', async (_, thrown, code, message, fieldErrors) => {
    b.transport.handle('fail', async () => {
      throw thrown;
    });
    const error: ShoalError = await a.transport.call(b.hostId, 'fail', empty, options).catch((reason) => reason);
    expect([error.code, error.message, error.fieldErrors.length]).toEqual([code, message, fieldErrors]);
  });

  it('rejects a method that has no handler', async () => {
    await expect(a.transport.call(b.hostId, 'nothing', empty, options)).rejects.toMatchObject({
      code: 'invalid-request',
    });
  });

  it('carries the largest body both ways', async () => {
    b.transport.handle('echo', async (_, body) => body);
    const body = patterned(limits.callBodyBytes);
    expect(Buffer.compare(await a.transport.call(b.hostId, 'echo', body, options), body)).toBe(0);
  });

  it('rejects larger bodies', async () => {
    b.transport.handle('grow', async () => new Uint8Array(limits.callBodyBytes + 1));
    const large = new Uint8Array(limits.callBodyBytes + 1);
    await expect(a.transport.call(b.hostId, 'grow', large, options)).rejects.toMatchObject({ code: 'too-large' });
    await expect(a.transport.call(b.hostId, 'grow', empty, options)).rejects.toMatchObject({ code: 'too-large' });
  });

  /** Registers a handler that never responds, and collects its abort signals. */
  const hang = (): AbortSignal[] => {
    const signals: AbortSignal[] = [];
    b.transport.handle('hang', (_, __, signal) => {
      signals.push(signal);
      return new Promise((_, reject) =>
        signal.addEventListener('abort', () => reject(new ShoalError('cancelled', verbatim('stopped')))),
      );
    });
    return signals;
  };

  it('times out and aborts the handler', async () => {
    const signals = hang();
    // On a busy machine, a short timeout can expire before the request has been sent.
    for (let timeoutMs = 200; signals.length === 0; timeoutMs *= 2)
      await expect(a.transport.call(b.hostId, 'hang', empty, { timeoutMs })).rejects.toMatchObject({ code: 'timeout' });
    await eventually(() => signals.every(({ aborted }) => aborted), 'the handler is aborted');
  });

  it('can be cancelled, which aborts the handler', async () => {
    const signals = hang();
    const cancel = new AbortController();
    const call = a.transport.call(b.hostId, 'hang', empty, { ...options, signal: cancel.signal });
    const outcome = expect(call).rejects.toMatchObject({ code: 'interrupted' });
    await eventually(() => signals.length === 1, 'the handler runs');
    cancel.abort();
    await outcome;
    await eventually(() => signals[0]?.aborted === true, 'the handler is aborted');
  });

  it('fails when the peer disconnects before it responds', async () => {
    const signals = hang();
    const outcome = expect(a.transport.call(b.hostId, 'hang', empty, options)).rejects.toMatchObject({
      code: 'host-unreachable',
    });
    await eventually(() => signals.length === 1, 'the handler runs');
    await mesh.stop(b);
    await outcome;
  });

  it('fails when the host cannot be reached', async () => {
    const absent = await mesh.absent();
    await expect(a.transport.call(absent, 'any', empty, options)).rejects.toMatchObject({ code: 'host-unreachable' });
  });

  it('reaches a peer that restarted since the last call', async () => {
    b.transport.handle('count', async () => Uint8Array.of(1));
    await a.transport.call(b.hostId, 'count', empty, options);
    const again = await mesh.restart(b);
    again.transport.handle('count', async () => Uint8Array.of(2));
    expect([...(await a.transport.call(b.hostId, 'count', empty, options))]).toEqual([2]);
  });

  it('handles many concurrent and sequential calls, each exactly once', async () => {
    const seen: number[] = [];
    b.transport.handle('double', async (_, [number = 0]) => {
      seen.push(number);
      return Uint8Array.of(2 * number);
    });
    for (let first = 0; first < 100; first += 10) {
      const numbers = Array.from({ length: 10 }, (_, index) => first + index);
      const responses = await Promise.all(
        numbers.map((number) => a.transport.call(b.hostId, 'double', Uint8Array.of(number), options)),
      );
      expect(responses.map(([response]) => response)).toEqual(numbers.map((number) => 2 * number));
    }
    expect(seen.sort((x, y) => x - y)).toEqual(Array.from({ length: 100 }, (_, index) => index));
  });

  it.each(['a team', 'a method'])('limits %s to its share of the calls, and serves the others', async (holder) => {
    let release = () => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    let running = 0;
    b.transport.handle('wait', async () => {
      running++;
      await released;
      return empty;
    });
    b.transport.handle('quick', async () => empty);
    const call = (team: string, method: string) =>
      callAs({ teams: [team], isAdmin: holder === 'a method', teamCount: 2 }, () =>
        a.transport.call(b.hostId, method, empty, options),
      );
    const share = Math.ceil(limits.callsPerPeer * 0.45);
    const calls = Array.from({ length: share }, () => call('red', 'wait'));
    await eventually(() => running === share, 'all allowed calls run');
    await expect(call('red', holder === 'a team' ? 'quick' : 'wait')).rejects.toMatchObject({ code: 'rate-limited' });
    await expect(call('blue', 'quick')).resolves.toHaveLength(0);
    release();
    await Promise.all(calls);
    await expect(a.transport.call(b.hostId, 'wait', empty, options)).resolves.toHaveLength(0);
  });

  it('rejects calls from a non-member', async () => {
    b.transport.handle('any', async () => empty);
    const nonMember = await mesh.nonMember();
    await expect(nonMember.transport.call(b.hostId, 'any', empty, options)).rejects.toMatchObject({
      code: 'host-unreachable',
    });
  });

  it('lets a non-member join only while joining is open, under its authenticated id', async () => {
    b.transport.handleJoin(async (from, body) => Buffer.concat([Buffer.from(from), body]));
    const early = await mesh.join(b, Uint8Array.of(33));
    await expect(early.reply).rejects.toMatchObject({ code: 'host-unreachable' });
    mesh.isJoinOpen = true;
    const { hostId, reply } = await mesh.join(b, Uint8Array.of(33));
    expect(Buffer.from(await reply).toString()).toBe(`${hostId}!`);
  });

  it('reports to the non-member why its join was rejected', async () => {
    mesh.isJoinOpen = true;
    b.transport.handleJoin(async () => {
      throw new ShoalError('token-invalid', verbatim('used up'));
    });
    const { reply } = await mesh.join(b, empty);
    await expect(reply).rejects.toMatchObject({ code: 'token-invalid', message: 'used up' });
  });
});

it('a member that repeats its join gets the response even while other members are dialling it', async () => {
  const mesh = new Mesh(new Libp2pWorld());
  const { transport, ...member } = await mesh.member();
  const lost = await mesh.absent();
  transport.keep([lost]);
  transport.handleJoin(async (_, body) => {
    transport.send(lost, ping(1));
    await eventually(() => transport.stats().droppedMessages > 0, 'it turns out to speak no gossip');
    return body;
  });
  const { reply } = await mesh.join({ transport, ...member }, Uint8Array.of(33), lost);
  expect([...(await reply)]).toEqual([33]);
  await mesh.stopAll();
});

it('an evicted member is rejected even on a stream that was already open', async () => {
  const mesh = new Mesh(new Libp2pWorld());
  const [a, b] = [await mesh.member(), await mesh.member()];
  b.transport.handle('any', async () => empty);
  await a.transport.call(b.hostId, 'any', empty, options);
  mesh.members.delete(a.hostId);
  await expect(a.transport.call(b.hostId, 'any', empty, options)).rejects.toMatchObject({ code: 'invalid-request' });
  await mesh.stopAll();
});
