import { once } from 'node:events';
import { connect, type NetConnectOpts, type Socket } from 'node:net';
import type { Engine } from '../../../foundation/docker/engine.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { Dataplane } from '../../../traffic/network/dataplane.ts';
import type { PortDialer } from './port-dialer.ts';

const CONNECT_MS = 3_000;

/** Dials a container's loopback interface, as sshd would. Falls back to its IP address, which needs no network service. */
export const netPortDialer = (engine: Engine, dataplane: Dataplane): PortDialer => ({
  async dial(engineId, port, signal) {
    const namespacePath = await engine.networkNamespaceOf(engineId, signal);
    const path = namespacePath && (await dataplane.relayToLoopback(namespacePath, port, signal).catch(() => undefined));
    if (path) return tryConnect({ path });
    const host = (await engine.inspect(engineId, signal))?.address;
    return host ? tryConnect({ host, port, noDelay: true }) : undefined;
  },
});

async function tryConnect(options: NetConnectOpts): Promise<Socket | undefined> {
  const socket = connect({ ...options, allowHalfOpen: true }).on('error', () => {});
  try {
    await once(socket, 'connect', { signal: deadlineAfter(CONNECT_MS) });
    return socket;
  } catch {
    socket.destroy();
    return undefined;
  }
}
