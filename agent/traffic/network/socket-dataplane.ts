import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BridgePort, BuildGuard } from './core/build-rules.ts';
import type { FloatingStatus } from './core/floating.ts';
import type { NetworkState, NetworkUpdate } from './core/network-state.ts';
import type { ContainerLink } from './core/port-rules.ts';
import type {
  Dataplane,
  DataplaneStatus,
  MeshRoute,
  ProbeResult,
  ResolverRedirect,
  TunnelPeerStatus,
} from './dataplane.ts';
import { type ControlRequest, type ControlResponse, controlSocketIn, readJson } from './service/control-protocol.ts';

const READ_TIMEOUT_MS = 5_000;
const APPLY_TIMEOUT_MS = 30_000;

/** The agent's client of the `shoal-network` service. */
export class SocketDataplane implements Dataplane {
  readonly #path: string;

  /** @param directory the service's state directory */
  constructor(directory: string) {
    this.#path = controlSocketIn(directory);
  }

  status(signal: AbortSignal): Promise<DataplaneStatus> {
    return this.#call({ method: 'status' }, signal);
  }

  lastState(signal: AbortSignal): Promise<NetworkState | undefined> {
    return this.#call({ method: 'lastState' }, signal);
  }

  apply(state: NetworkState, signal: AbortSignal): Promise<number> {
    return this.#call({ method: 'apply', state }, signal, APPLY_TIMEOUT_MS);
  }

  update(after: number, update: NetworkUpdate, signal: AbortSignal): Promise<number | undefined> {
    return this.#call({ method: 'update', after, update }, signal, APPLY_TIMEOUT_MS);
  }

  probe(subnet: string, depth: 'quick' | 'full', signal: AbortSignal): Promise<ProbeResult> {
    return this.#call({ method: 'probe', subnet, depth }, signal);
  }

  tunnelPeers(signal: AbortSignal): Promise<readonly TunnelPeerStatus[]> {
    return this.#call({ method: 'tunnelPeers' }, signal);
  }

  floatingStatus(signal: AbortSignal): Promise<FloatingStatus> {
    return this.#call({ method: 'floatingStatus' }, signal);
  }

  expectRoute(address: string, signal: AbortSignal): Promise<void> {
    return this.#call({ method: 'expectRoute', address }, signal);
  }

  routeToMesh(route: MeshRoute, signal: AbortSignal): Promise<void> {
    return this.#call({ method: 'routeToMesh', route }, signal, APPLY_TIMEOUT_MS);
  }

  redirectResolver(redirect: ResolverRedirect, signal: AbortSignal): Promise<void> {
    return this.#call({ method: 'redirectResolver', redirect }, signal, APPLY_TIMEOUT_MS);
  }

  relayToLoopback(namespacePath: string, port: number, signal: AbortSignal): Promise<string | undefined> {
    return this.#call({ method: 'relayToLoopback', namespacePath, port }, signal);
  }

  countConnections(addresses: readonly string[], signal: AbortSignal): Promise<number> {
    return this.#call({ method: 'countConnections', addresses }, signal);
  }

  bindPorts(links: readonly ContainerLink[], starting: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#call({ method: 'bindPorts', links, starting }, signal, APPLY_TIMEOUT_MS);
  }

  bridgePorts(bridge: string, signal: AbortSignal): Promise<readonly BridgePort[]> {
    return this.#call({ method: 'bridgePorts', bridge }, signal, APPLY_TIMEOUT_MS);
  }

  guardBuilds(guard: BuildGuard | undefined, signal: AbortSignal): Promise<void> {
    return this.#call({ method: 'guardBuilds', guard }, signal, APPLY_TIMEOUT_MS);
  }

  async #call<T>(request: ControlRequest, signal: AbortSignal, timeoutMs = READ_TIMEOUT_MS): Promise<T> {
    const socket = addAbortSignal(signal, connect({ path: this.#path }));
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error('ETIMEDOUT')));
    let response: ControlResponse<T>;
    try {
      response = await readJson(socket.end(JSON.stringify(request)));
    } catch (cause) {
      throw new ShoalError('not-ready', msg('dataplane.service-down', { reason: messageOfError(cause) }), { cause });
    } finally {
      socket.destroy();
    }
    if ('error' in response) throw new ShoalError('not-ready', response.error);
    return response.result;
  }
}
