import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { ConnectionLimit } from '../../../foundation/lib/connection-limit.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { SshBackend } from './ssh-backend.ts';

const CONNECTIONS_MAX = 256;
const PER_ACTOR_MAX = 32;
/** The time to sign in, which includes confirming the host key and typing a passphrase. OpenSSH allows the same. */
const LOGIN_MS = 120_000;

/** Starts the SSH server. @throws ShoalError conflict if the address cannot be bound */
export async function listenSsh(
  { address, port }: { readonly address: string; readonly port: number },
  backend: SshBackend,
): Promise<Disposable & { readonly port: number }> {
  const server = createServer({ noDelay: true, pauseOnConnect: true });
  const limit = new ConnectionLimit(server, CONNECTIONS_MAX);
  const shares = new SharedLimit('ssh-connections', CONNECTIONS_MAX, { perUser: PER_ACTOR_MAX });
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    const cancelTimeout = backend.clock.after(LOGIN_MS, () => socket.destroy());
    sockets.add(socket);
    socket.on('error', () => {}).once('close', cancelTimeout);
    socket.once('close', () => sockets.delete(socket));
    const admit = (actor: Actor): string | undefined => {
      const tenant = backend.access.tenantOf(actor);
      if (!shares.hasRoomFor(tenant)) return formatMessage(shares.refusalOf(tenant));
      if (!socket.destroyed) socket.once('close', shares.take(tenant).release);
      limit.hold(socket);
      cancelTimeout();
      return undefined;
    };
    import('./serve-socket.ts')
      .then(({ serveSocket }) => serveSocket(socket, backend, admit))
      .catch((error: unknown) => {
        backend.log.warn({ error }, 'cannot serve an SSH connection');
        socket.destroy();
      });
  });
  await once(server.listen({ host: address, port }), 'listening').catch((cause: unknown) => {
    throw new ShoalError('conflict', msg('ssh.listen-failed', { reason: messageOfError(cause) }), { cause });
  });
  server.on('error', (error) => backend.log.warn({ error }, 'cannot accept an SSH connection'));
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
