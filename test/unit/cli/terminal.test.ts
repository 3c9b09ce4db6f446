import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Api } from '../../../agent/cli/client/api.ts';
import { Session } from '../../../agent/cli/session.ts';
import { Terminal } from '../../../agent/cli/terminal.ts';
import { decodeShellFrame, encodeShellFrame, type ShellFrame } from '../../../protocol/inspection/shell-frames.ts';
import type { ShellTicket } from '../../../protocol/schemas/inspection/shell.ts';
import { fakeIo } from './io-fake.ts';

/** A fake WebSocket that the test opens and breaks. */
class Socket extends EventTarget {
  static last: Socket;
  readonly readyState = 1;
  readonly sent: (ShellFrame | undefined)[] = [];

  constructor() {
    super();
    Socket.last = this;
  }

  send(bytes: Uint8Array): void {
    this.sent.push(decodeShellFrame(bytes));
  }

  close(): void {}

  open(): void {
    this.dispatchEvent(new Event('open'));
    this.receive({ type: 'inputAck', offset: 0 });
  }

  receive(frame: ShellFrame): void {
    const { buffer } = encodeShellFrame(frame);
    this.dispatchEvent(new MessageEvent('message', { data: buffer }));
  }
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** Attaches a terminal to a shell on a member that never responds to requests. */
async function terminal(flags: ConstructorParameters<typeof Terminal>[3], isTty = true) {
  const io = fakeIo({ isTty });
  const input = Object.assign(io.in, { isTTY: true });
  const session = new Session(
    io,
    { color: false },
    async () => [],
    async () => 0,
  );
  const api = {
    call: () => new Promise(() => {}),
    transport: { webSockets: async () => () => new Socket() },
  } as unknown as Api;
  const exit = new Terminal(session, api, 'ct_1', { tty: true, ...flags })
    .run({ sessionId: 'sh_1', url: '/' } as ShellTicket)
    .catch(({ exitCode }: { exitCode: number }) => exitCode)
    .finally(() => session.end());
  await vi.advanceTimersByTimeAsync(0);
  return { exit, type: (text: string) => input.emit('data', text) };
}

describe('a terminal whose only member loses power', () => {
  it('exits after 30 seconds, even though no request fails', async () => {
    const { exit } = await terminal({});
    Socket.last.open();
    await vi.advanceTimersByTimeAsync(40_000);
    Socket.last.dispatchEvent(new Event('close'));
    await vi.advanceTimersByTimeAsync(31_000);
    expect(await exit).toBe(5);
  });

  it.each([
    { name: 'Ctrl-C', key: '\u0003', canDetach: false, exitCode: 130 },
    { name: 'Ctrl-\\ in an attached shell', key: '\u001c', canDetach: true, exitCode: 0 },
  ])('exits immediately on $name', async ({ key, canDetach, exitCode }) => {
    const { exit, type } = await terminal({ interactive: true, canDetach });
    Socket.last.open();
    Socket.last.dispatchEvent(new Event('close'));
    await vi.advanceTimersByTimeAsync(1_000);
    type(key);
    expect(await exit).toBe(exitCode);
  });
});

it.each([
  { name: 'a terminal reports its size', isTty: true, sizes: [{ type: 'resize', cols: 100, rows: 24 }] },
  { name: 'a pipe reports no size, which would shrink the shell for all viewers', isTty: false, sizes: [] },
])('$name', async ({ isTty, sizes }) => {
  const { exit, type } = await terminal({ interactive: true, canDetach: true }, isTty);
  Socket.last.open();
  await vi.advanceTimersByTimeAsync(0);
  expect(Socket.last.sent).toEqual(sizes);
  type('\u001c');
  await exit;
});

it.each([
  { name: 'a pipe fails if output was skipped', tty: false, offset: 4_096, exitCode: 1 },
  { name: 'a pipe succeeds if none was', tty: false, offset: 0, exitCode: 0 },
  { name: 'a terminal goes on after skipped output', tty: true, offset: 4_096, exitCode: 0 },
])('$name', async ({ tty, offset, exitCode }) => {
  const { exit } = await terminal({ tty }, tty);
  Socket.last.open();
  Socket.last.receive({ type: 'attached', offset });
  Socket.last.receive({ type: 'exit', code: 0 });
  Socket.last.dispatchEvent(new Event('close'));
  expect(await exit).toBe(exitCode);
});
