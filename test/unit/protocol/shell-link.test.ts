import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { encodeShellFrame } from '../../../protocol/inspection/shell-frames.ts';
import { ShellLink } from '../../../protocol/inspection/shell-link.ts';

/** A socket whose peer has disappeared, so closing it is never acknowledged. */
class SilentSocket extends EventTarget {
  static last: SilentSocket;

  constructor() {
    super();
    SilentSocket.last = this;
  }

  close(): void {}

  hear(text: string): void {
    const { buffer } = encodeShellFrame({ type: 'output', bytes: Buffer.from(text) });
    this.dispatchEvent(new MessageEvent('message', { data: buffer }));
  }
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] });
  vi.stubGlobal('WebSocket', SilentSocket);
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('a connection ends when its heartbeats stop, and late output is not shown', async () => {
  let shown = '';
  const link = new ShellLink(new WebSocket('ws://h1/'), 0, {
    output: async (bytes) => {
      shown += Buffer.from(bytes).toString();
    },
    inputDrained: () => {},
  });
  let isOver = false;
  void link.ended.then(() => {
    isOver = true;
  });
  SilentSocket.last.hear('a');
  for (let sign = 0; sign < 10; sign++) {
    await vi.advanceTimersByTimeAsync(20_000);
    SilentSocket.last.hear('');
  }
  expect(isOver).toBe(false);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await link.ended).toEqual({ type: 'broken' });
  SilentSocket.last.hear('late');
  expect([shown, link.offset]).toEqual(['a', 1]);
});
