import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { messageOfError } from '../../../../protocol/errors.ts';
import type { Dataplane } from '../dataplane.ts';
import { type ControlRequest, type ControlResponse, readJson } from './control-protocol.ts';

const CONNECTIONS_MAX = 128;
const TIMEOUT_MS = 60_000;

/** Serves a dataplane on a unix socket that only this process's user and group can open. */
export async function serveControl(dataplane: Dataplane, path: string): Promise<Server> {
  const server = createServer({ allowHalfOpen: true }, (socket) => void respond(dataplane, socket));
  server.maxConnections = CONNECTIONS_MAX;
  await rm(path, { force: true });
  await once(server.listen(path), 'listening');
  await chmod(path, 0o660);
  return server;
}

async function respond(dataplane: Dataplane, socket: Socket): Promise<void> {
  const closed = new AbortController();
  socket.on('error', () => socket.destroy()).on('close', () => closed.abort('closed'));
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy());
  let response: ControlResponse<unknown>;
  try {
    response = { result: await call(dataplane, await readJson(socket), closed.signal) };
  } catch (error) {
    response = { error: messageOfError(error) };
  }
  socket.end(JSON.stringify(response));
}

function call(dataplane: Dataplane, request: ControlRequest, signal: AbortSignal): Promise<unknown> {
  switch (request.method) {
    case 'status':
      return dataplane.status(signal);
    case 'lastState':
      return dataplane.lastState(signal);
    case 'floatingStatus':
      return dataplane.floatingStatus(signal);
    case 'apply':
      return dataplane.apply(request.state, signal);
    case 'update':
      return dataplane.update(request.after, request.update, signal);
    case 'probe':
      return dataplane.probe(request.subnet, request.depth, signal);
    case 'tunnelPeers':
      return dataplane.tunnelPeers(signal);
    case 'expectRoute':
      return dataplane.expectRoute(request.address, signal);
    case 'redirectResolver':
      return dataplane.redirectResolver(request.redirect, signal);
    case 'routeToMesh':
      return dataplane.routeToMesh(request.route, signal);
    case 'relayToLoopback':
      return dataplane.relayToLoopback(request.namespacePath, request.port, signal);
    case 'countConnections':
      return dataplane.countConnections(request.addresses, signal);
    case 'bindPorts':
      return dataplane.bindPorts(request.links, request.starting, signal);
    case 'bridgePorts':
      return dataplane.bridgePorts(request.bridge, signal);
    case 'guardBuilds':
      return dataplane.guardBuilds(request.guard, signal);
    default:
      // A newer agent may know more methods.
      throw new RangeError('unknown method');
  }
}
