import { once } from 'node:events';
import Type from 'typebox';
import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { Calls } from '../../../../agent/foundation/mesh/calls.ts';
import { defineCall, defineStream } from '../../../../agent/foundation/mesh/define-call.ts';
import { FakeNetwork } from '../../../../agent/foundation/mesh/transport-fake.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

const call = defineCall('volumes.receive', { request: Type.String(), response: Type.String(), timeoutMs: 10_000 });
const stream = defineStream('logs.read', { request: Type.String(), timeoutMs: 5_000 });
const lost = new ShoalError('host-unreachable', verbatim('h2 is dead'));

const hang = (_: string, { signal }: { readonly signal: AbortSignal }) =>
  new Promise<never>((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)));

async function world() {
  const clock = new FakeClock();
  const network = new FakeNetwork(clock);
  const watchers = new Set<(error: ShoalError) => void>();
  const host = async (name: string) => {
    const transport = network.transport(`id-${name}` as HostId);
    await transport.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: (id) => [`/memory/${id}`] });
    return new Calls({
      transport,
      clock,
      hostName: (hostId) => hostId.slice(3),
      watchHostLoss(_hostId, onLost) {
        watchers.add(onLost);
        return () => watchers.delete(onLost);
      },
    });
  };
  const failureOf = async (calling: Promise<unknown>) => {
    const failure = calling.catch((error: ShoalError) => `${error.code}: ${error.message}`);
    await clock.advance(60_000);
    return failure;
  };
  return { h1: await host('h1'), h2: await host('h2'), watchers, failureOf };
}

it.each(['h1', 'h2'] as const)('reaches the handler on %s, and says who calls', async (name) => {
  const { h1, [name]: target } = await world();
  target.serve(call, (text, { from }) => `${text} from ${from}`);
  expect(await h1.call(target.hostId, call, 'hello')).toBe('hello from id-h1');
});

it.each(['h1', 'h2'] as const)('names %s and the call in a timeout', async (name) => {
  const { h1, [name]: target, failureOf } = await world();
  target.serve(call, hang);
  expect(await failureOf(h1.call(target.hostId, call, ''))).toBe(
    `timeout: ${name} did not respond within 10 s while preparing the volume. Check it with \`shoal doctor\`, then try again.`,
  );
});

it('passes on a timeout that the host reports', async () => {
  const { h1, h2, failureOf } = await world();
  h2.serve(call, () => Promise.reject(new ShoalError('timeout', verbatim('Docker is slow'))));
  expect(await failureOf(h1.call(h2.hostId, call, ''))).toBe('timeout: Docker is slow');
});

it('names the host whose disk fails', async () => {
  const { h1, h2, failureOf } = await world();
  h2.serve(call, () => Promise.reject(new ShoalError('not-stored', verbatim('The disk is full.'))));
  expect(await failureOf(h1.call(h2.hostId, call, ''))).toBe(
    'not-stored: h2 failed while preparing the volume: The disk is full.',
  );
});

it('waits longer for a large request', async () => {
  const { h1, h2, failureOf } = await world();
  h2.serve(call, hang);
  expect(await failureOf(h1.call(h2.hostId, { ...call, transfers: 2 }, 'x'.repeat(512 * 1_024)))).toContain('12 s');
});

it('rejects an invalid request or response, when compiling and when running', async () => {
  const { h1, h2 } = await world();
  const handled: string[] = [];
  // @ts-expect-error The response must be a string.
  h2.serve(call, (text) => handled.push(text));
  // @ts-expect-error The request must be a string.
  await expect(h1.call(h2.hostId, call, 1)).rejects.toMatchObject({ code: 'invalid-request' });
  await expect(h1.call(h2.hostId, call, 'valid')).rejects.toMatchObject({ code: 'invalid-request' });
  expect(handled).toEqual(['valid']);
});

it("hides another host's failure in tryCall, but not this host's", async () => {
  const { h1, h2 } = await world();
  h1.serve(call, () => Promise.reject(lost));
  expect(await h1.tryCall(h2.hostId, call, '')).toBeUndefined();
  await expect(h1.tryCall(h1.hostId, call, '')).rejects.toBe(lost);
});

it('ends streams, and calls that ask for it, when their host is lost', async () => {
  const { h1, h2, watchers, failureOf } = await world();
  h2.serve(call, hang);
  h2.serveStream(stream, () => () => {});
  const failed = once(await h1.open(h2.hostId, stream, ''), 'error');
  const calling = h1.call(h2.hostId, { ...call, isEndedByHostLoss: true }, '');
  for (const onLost of watchers) onLost(lost);
  expect(await failureOf(calling)).toBe('host-unreachable: h2 is dead');
  expect(await failed).toEqual([lost]);
  await expect.poll(() => watchers.size).toBe(0);
});
