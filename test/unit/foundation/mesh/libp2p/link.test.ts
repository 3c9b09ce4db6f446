import type { Connection, Stream } from '@libp2p/interface';
import { beforeEach, expect, it } from 'vitest';
import { Link } from '../../../../../agent/foundation/mesh/libp2p/link.ts';

const IDLE_MS = 30_000;
const LONG_MS = 16_000;
const message = Uint8Array.of(1, 2, 3);

let nowMs: number;
let sent: number;
let link: Link;

/** Creates a link whose stream accepts all writes and never responds. */
beforeEach(async () => {
  nowMs = 0;
  sent = 0;
  const stream: Partial<Stream> = {
    status: 'open',
    writableNeedsDrain: false,
    writeBufferLength: 0,
    addEventListener: () => {},
    send: () => {
      sent += 1;
      return true;
    },
  };
  link = new Link({
    openStream: async () => ({ stream: stream as Stream, connection: {} as Connection }),
    joinFrame: (messages) => new Uint8Array(messages.length),
    mayDial: () => true,
    nowMs: () => nowMs,
    onDropped: () => {},
    onSentBytes: () => {},
    onBroken: () => {},
  });
  link.open();
  await expect.poll(() => link.isOpen).toBe(true);
  sent = 0;
});

it('is broken when a message gets no reply', () => {
  link.push(message);
  link.flush();
  nowMs += LONG_MS;
  expect(link.tick(true, IDLE_MS)).toBe('broken');
});

it('expects no reply to a reply', () => {
  link.push(message, 'reply');
  link.flush();
  nowMs += LONG_MS;
  expect(link.tick(true, IDLE_MS)).toBe('fine');
});

it.each([
  { what: 'a message', needsReply: true, frames: 1 },
  { what: 'a reply', needsReply: false, frames: 0 },
])('sends $frames keepalives for $what after a few seconds without traffic', ({ needsReply, frames }) => {
  link.received(needsReply);
  link.tick(true, IDLE_MS);
  expect(sent).toBe(0);
  nowMs += 3_000;
  link.tick(true, IDLE_MS);
  link.tick(true, IDLE_MS);
  expect(sent).toBe(frames);
});

it('sends no keepalive if it has sent another message', () => {
  link.received(true);
  link.push(message, 'reply');
  link.flush();
  nowMs += 6_000;
  link.tick(true, IDLE_MS);
  expect(sent).toBe(1);
});
