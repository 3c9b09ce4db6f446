import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { ListenAt, ListenerName } from './image-thread-contract.ts';

/** The limit on the connections of one listener that wait for the image thread to start. */
const WAITING_MAX = 1_024;

const listeners = {
  pieces: { setting: 'SHOAL_PIECES_LISTEN', isTls: true },
  registry: { setting: 'SHOAL_REGISTRY_LISTEN', isTls: false },
  mirror: { setting: 'SHOAL_MIRROR_LISTEN', isTls: false },
  secure: { setting: 'SHOAL_REGISTRY_TLS_LISTEN', isTls: true },
} as const satisfies Record<ListenerName, object>;

export interface Listener extends Disposable {
  readonly at: ListenAt;
}

/**
 * Listens for one of the image thread's servers. `accept` gets a paused connection, which can still move to that thread.
 *
 * @throws ShoalError conflict if the address is in use, invalid-request if it cannot be used. Both name the setting.
 */
export async function listen(
  name: ListenerName,
  { address, port }: ListenAt,
  accept: (socket: Socket) => void,
  log: Log,
): Promise<Listener> {
  const { setting, isTls } = listeners[name];
  // The last two options are those with which the HTTP and HTTPS servers of Node.js listen.
  const server = createServer({ pauseOnConnect: true, noDelay: true, allowHalfOpen: !isTls }, accept);
  server.maxConnections = WAITING_MAX;
  try {
    // bin/shoal-ports holds the addresses of the plain listeners.
    await once(server.listen({ host: address, port, reusePort: !isTls && port !== 0 }), 'listening');
  } catch (cause) {
    const reason = cause instanceof Error && 'code' in cause ? String(cause.code) : String(cause);
    const isTaken = reason === 'EADDRINUSE';
    const problem = isTaken
      ? msg('registry.address-in-use', { address, port })
      : msg('registry.listen-failed', { address, port, reason });
    const message = msg('registry.check-listen-setting', { problem, setting });
    throw new ShoalError(isTaken ? 'conflict' : 'invalid-request', message, { cause });
  }
  // For example, the process ran out of file descriptors. The listener keeps running.
  server.on('error', (error) => log.warn({ error, listener: name }, 'Could not accept a connection for images'));
  return { at: { address, port: (server.address() as AddressInfo).port }, [Symbol.dispose]: () => void server.close() };
}
