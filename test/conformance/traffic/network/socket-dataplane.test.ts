import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { SocketDataplane } from '../../../../agent/traffic/network/socket-dataplane.ts';

it('leaves nothing on a signal that outlasts its calls', async () => {
  const { signal } = new AbortController();
  await expect(new SocketDataplane('/nonexistent').status(signal)).rejects.toMatchObject({ code: 'not-ready' });
  await expect.poll(() => getEventListeners(signal, 'abort')).toEqual([]);
});

it('fails a call whose signal is aborted', async () => {
  await expect(new SocketDataplane('/nonexistent').status(AbortSignal.abort())).rejects.toMatchObject({
    cause: { name: 'AbortError' },
  });
});
