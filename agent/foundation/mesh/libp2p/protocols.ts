import type { MeshId } from '../../../../protocol/ids.ts';
import {
  PROTOCOL_VERSION,
  PROTOCOL_VERSION_MIN,
  type ProtocolName,
  protocolString,
} from '../../../../protocol/version.ts';

/** Returns the libp2p protocol names for all supported protocol versions, newest first. */
export function protocolStrings(mesh: MeshId, name: ProtocolName): string[] {
  const versions = PROTOCOL_VERSION - PROTOCOL_VERSION_MIN + 1;
  return [...new Set(Array.from({ length: versions }, (_, age) => protocolString(mesh, name, PROTOCOL_VERSION - age)))];
}
