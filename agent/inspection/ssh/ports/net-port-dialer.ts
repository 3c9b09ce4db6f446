import { once } from 'node:events';
import { connect, type NetConnectOpts, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { extraName, PAUSE } from '../../../../protocol/workloads/extra-containers.ts';
import type { Engine } from '../../../foundation/docker/engine.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { Dataplane } from '../../../traffic/network/dataplane.ts';
import type { DialedContainer, PortDialer } from './port-dialer.ts';

const CONNECT_MS = 3_000;

/** Dials loopback through the network service. Without that service, it falls back to the container's address. */
export function netPortDialer(engine: Engine, dataplane: Dataplane): PortDialer {
  const dialAddress: PortDialer['dialAddress'] = async (container, port, signal) => {
    const host = await addressOf(engine, container, signal);
    return host ? tryConnect({ host, port, noDelay: true }) : undefined;
  };
  return {
    dialAddress,
    async dialLoopback(container, port, signal) {
      const namespacePath = await engine.networkNamespaceOf(container.engineId, signal);
      const path =
        namespacePath && (await dataplane.relayToLoopback(namespacePath, port, signal).catch(() => undefined));
      return path ? tryConnect({ path }) : dialAddress(container, port, signal);
    },
  };
}

/** A host cannot reach the macvlan address of its own container, so the address on the container network comes first. */
async function addressOf(engine: Engine, container: DialedContainer, signal: AbortSignal): Promise<string | undefined> {
  if (container.address !== undefined) return container.address;
  const networkOwner = container.extras ? extraName(container.name, PAUSE) : container.engineId;
  const networks = await engine.networksOf(networkOwner, signal);
  if (!networks.some(({ network }) => network === 'host')) return (await engine.inspect(networkOwner, signal))?.address;
  const ofHost = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  return ofHost.find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
}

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
