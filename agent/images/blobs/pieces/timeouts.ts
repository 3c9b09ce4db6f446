/**
 * How long the client and the server keep an idle connection. On a slow link shared by 12 peers, each peer gets a piece
 * about once a minute. A shorter timeout would cost a TLS handshake for every piece.
 */
export const CONNECTION_IDLE_MS = 120_000;

/** In bytes per millisecond: the lowest configurable bandwidth limit (64 KiB/s), shared by 12 transfers. */
const SLOWEST_RATE = 5;

/** Returns the time limit for sending or receiving one piece. */
export const pieceTimeoutMs = (bytes: number): number => 60_000 + Math.ceil(bytes / SLOWEST_RATE);
