import type { MeshId } from './ids.ts';

/** The format of a data directory, a backup and a join token. Shoal refuses any other. `scripts/install.d/version.sh` has a copy. */
export const DATA_FORMAT = 2;

/** The version of the protocol between agents. */
export const PROTOCOL_VERSION = 2;
/** The oldest version that this agent supports. */
export const PROTOCOL_VERSION_MIN = 2;

/** The libp2p protocols that an agent supports. */
export type ProtocolName = 'gossip' | 'call' | 'stream' | 'join';

/**
 * Builds a libp2p protocol string: `/shoal/<mesh>/<name>/<version>`. That of `join` never changes, so that a member can tell a host
 * of any version why it is refused.
 */
export const protocolString = (mesh: MeshId, name: ProtocolName, version = PROTOCOL_VERSION): string =>
  `/shoal/${mesh}/${name}/${name === 'join' ? 1 : version}`;
