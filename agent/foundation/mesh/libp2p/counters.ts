import type { TransportStats } from '../transport.ts';

/** The mutable form of `TransportStats`. */
export type Counters = { -readonly [K in keyof TransportStats]: TransportStats[K] };

export const newCounters = (): Counters => ({
  sentBytes: 0,
  receivedBytes: 0,
  droppedMessages: 0,
  rejectedFrames: 0,
  rejectedPeers: 0,
});
