import { ShoalError } from '../../protocol/errors.ts';
import type { HostId, MeshId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { addressesCall, duplicateCall } from '../foundation/hosts/recovery-service.ts';
import { readIfPresent, writePrivateFile } from '../foundation/lib/local-files.ts';
import { endpointInAddress } from '../foundation/mesh/core/host-in-address.ts';
import { identifyHost } from '../foundation/mesh/libp2p/identify-host.ts';
import type { HostIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { createStartupClient } from '../foundation/mesh/libp2p/startup-client.ts';
import type { PeerAddresses } from '../foundation/mesh/transport.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles } from './data-dir.ts';
import { readKnownPeers } from './known-peers.ts';

const PEERS_ASKED = 3;

/**
 * Refuses to start if an agent with this host's key runs where this host, or a peer, last saw it. Call it before the agent
 * listens, so that it cannot find itself. The refusal is stored, or a clone would take over as soon as the original restarts.
 *
 * @throws ShoalError conflict
 */
export async function refuseDuplicate(config: AgentConfig, identity: HostIdentity, meshId: MeshId): Promise<void> {
  const { dataDir } = config;
  const path = dataFiles.duplicate(dataDir);
  const refusal = (address: string) =>
    new ShoalError('conflict', msg('recovery.duplicate', { address, dataDir, path }));
  const stored = await readIfPresent(path);
  if (stored !== undefined) throw refusal(stored.toString());

  const known = await readKnownPeers(config);
  const peers = known
    .filter(({ hostId, addresses }) => hostId !== identity.hostId && addresses.length > 0)
    .slice(0, PEERS_ASKED);
  const own = known.filter(({ hostId }) => hostId === identity.hostId).flatMap(({ addresses }) => addresses);
  const address = await findHost(identity.hostId, [...own, ...(await askAddresses(peers, identity, meshId))]);
  if (address === undefined) return;

  await writePrivateFile(path, address);
  await using client = await createStartupClient(identity.privateKey, meshId);
  for (const peer of peers) {
    const [report] = await Promise.allSettled([client.call(peer, duplicateCall, undefined)]);
    if (report.status === 'fulfilled') break;
  }
  throw refusal(address);
}

/** Returns this host's addresses according to the first peer that responds. */
async function askAddresses(
  peers: readonly PeerAddresses[],
  identity: HostIdentity,
  meshId: MeshId,
): Promise<string[]> {
  await using client = await createStartupClient(identity.privateKey, meshId);
  return await Promise.any(peers.map((peer) => client.call(peer, addressesCall, undefined))).catch(() => []);
}

/** Returns the `ADDRESS:PORT` at which a host responds. */
async function findHost(hostId: HostId, addresses: readonly string[]): Promise<string | undefined> {
  const distinct = [...new Set(addresses)];
  const found = await Promise.all(distinct.map(identifyHost));
  return distinct.map(endpointInAddress)[found.indexOf(hostId)];
}
