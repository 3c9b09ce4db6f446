import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { BuildGuard } from '../core/build-rules.ts';
import type { NetworkState, NetworkUpdate } from '../core/network-state.ts';
import type { ContainerLink } from '../core/port-rules.ts';
import type { MeshRoute, ResolverRedirect } from '../dataplane.ts';

// The agent opens one connection per call, sends a request as JSON and closes its side. The service responds in the same way.
// HTTP would add several megabytes to the service's memory.

export const DEFAULT_NETWORK_DIR = '/run/shoal-network';
const MESSAGE_BYTES_MAX = 64 * 2 ** 20;

export const controlSocketIn = (directory: string): string => join(directory, 'control.sock');

export type ControlRequest =
  | { readonly method: 'status' | 'lastState' | 'floatingStatus' | 'tunnelPeers' }
  | { readonly method: 'apply'; readonly state: NetworkState }
  | { readonly method: 'update'; readonly after: number; readonly update: NetworkUpdate }
  | { readonly method: 'probe'; readonly subnet: string; readonly depth: 'quick' | 'full' }
  | { readonly method: 'expectRoute'; readonly address: string }
  | { readonly method: 'redirectResolver'; readonly redirect: ResolverRedirect }
  | { readonly method: 'routeToMesh'; readonly route: MeshRoute }
  | { readonly method: 'relayToLoopback'; readonly namespacePath: string; readonly port: number }
  | { readonly method: 'bindPorts'; readonly links: readonly ContainerLink[]; readonly starting: readonly string[] }
  | { readonly method: 'bridgePorts'; readonly bridge: string }
  | { readonly method: 'guardBuilds'; readonly guard: BuildGuard | undefined }
  | { readonly method: 'countConnections'; readonly addresses: readonly string[] };

export type ControlResponse<T> = { readonly result: T } | { readonly error: Message };

/** Reads JSON until the other side has finished writing. The socket's permissions admit only the agent, so the shape is trusted. */
export async function readJson<T>(socket: Socket): Promise<T> {
  const chunks: Buffer[] = [];
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    if (socket.bytesRead > MESSAGE_BYTES_MAX) throw new RangeError(`message larger than ${MESSAGE_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString());
}
