import { PassThrough } from 'node:stream';
import type { PortDialer } from './port-dialer.ts';

/** Every container runs an echo server on port 7, and nothing else. */
export const fakePortDialer: PortDialer = {
  dial: async (_engineId, port) => (port === 7 ? new PassThrough() : undefined),
};
