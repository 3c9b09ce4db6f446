import type { MeshId } from './ids.ts';

/** The version of the protocol between agents. Version N is also compatible with N-1. */
export const PROTOCOL_VERSION = 1;
/** The oldest version that this agent supports. */
export const PROTOCOL_VERSION_MIN = 1;

/** The libp2p protocols that an agent supports. */
export type ProtocolName = 'gossip' | 'call' | 'stream' | 'join';

/** Builds a libp2p protocol string: `/shoal/<mesh>/<name>/<version>`. */
export const protocolString = (mesh: MeshId, name: ProtocolName, version = PROTOCOL_VERSION): string =>
  `/shoal/${mesh}/${name}/${version}`;
