import type { Duplex } from 'node:stream';

/** Opens TCP connections to this host's containers. */
export interface PortDialer {
  /** Returns a connection that supports half-close, or undefined if the container does not accept one on that port. */
  dial(engineId: string, port: number, signal: AbortSignal): Promise<Duplex | undefined>;
}
