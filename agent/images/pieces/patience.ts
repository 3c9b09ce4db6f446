/**
 * A connection waits so long for its next piece, at both ends. Over a slow cable that a dozen neighbours share, each of them has its
 * turn about once a minute, and a new connection would cost both sides a handshake for every piece. Milliseconds.
 */
export const CONNECTION_IDLE_MS = 120_000;

/** The lowest cap that can be set, 64 KiB/s, shared by a dozen pieces. Bytes per millisecond. */
const SLOWEST_RATE = 5;

/** No longer does anybody send or take one piece. Milliseconds. */
export const longestPieceMs = (bytes: number): number => 60_000 + Math.ceil(bytes / SLOWEST_RATE);
