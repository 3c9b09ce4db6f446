import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import type { MeshId } from '../../protocol/ids.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';
import { memberRecords } from '../foundation/hosts/records.ts';
import { pageCall } from '../foundation/hosts/recovery-service.ts';
import type { Log } from '../foundation/lib/log.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import { endpointInAddress } from '../foundation/mesh/core/host-in-address.ts';
import { newCatalog } from '../foundation/mesh/core/records/catalog.ts';
import { draft } from '../foundation/mesh/core/records/draft.ts';
import type { CatalogRecord } from '../foundation/mesh/core/records/record.ts';
import { LevelStore } from '../foundation/mesh/level/level-store.ts';
import { detectLostWrites, lostWritesMarker } from '../foundation/mesh/level/lost-writes.ts';
import type { HostIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { createStartupClient, type StartupClient } from '../foundation/mesh/libp2p/startup-client.ts';
import { checkLocalState, type LoadedMesh, loadMesh, storeRecords } from '../foundation/mesh/mesh-disk.ts';
import type { PeerAddresses } from '../foundation/mesh/transport.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles } from './data-dir.ts';
import { readKnownPeers } from './known-peers.ts';
import { retentionRules } from './modules.ts';

const PEERS_TRIED = 8;
const PAGES_MAX = 100_000;

interface StoreOwner {
  readonly config: AgentConfig;
  readonly identity: HostIdentity;
  readonly meshId: MeshId;
  readonly log: Log;
  /** Set on a worker: its name. */
  readonly workerName?: string | undefined;
}

interface OpenStore {
  readonly store: LevelStore;
  readonly disk: LoadedMesh;
}

/**
 * Opens and loads the agent's database. A damaged or missing one is replaced with a peer's catalog. The copy is complete before
 * the agent starts, because an agent with a partial catalog would remove the containers and images that it has no records for.
 *
 * @throws ShoalError conflict if the database is in use, not-found if the host's key is lost, host-unreachable if no peer can help
 */
export async function openStore(owner: StoreOwner): Promise<OpenStore> {
  try {
    return await load(owner);
  } catch (error) {
    if (!(error instanceof ShoalError && ['internal', 'not-found'].includes(error.code))) throw error;
    const known = await readKnownPeers(owner.config);
    const peers = known.filter(({ hostId }) => hostId !== owner.identity.hostId);
    const isKeyKnown = peers.length < known.length;
    if (!isKeyKnown) throw dataLost(owner.config, error);
    owner.log.warn({ error }, 'the database is damaged or missing');
    if (owner.workerName === undefined) await restore(owner, peers.slice(0, PEERS_TRIED));
    else await resetWorker(owner, owner.workerName, known);
    return load(owner);
  }
}

async function load({ config, identity, log }: StoreOwner): Promise<OpenStore> {
  const path = dataFiles.store(config.dataDir);
  if (!LevelStore.exists(path)) throw dataLost(config);
  const store = await LevelStore.open(path);
  try {
    if (await detectLostWrites(path)) throw new ShoalError('internal', msg('mesh.store-corrupt'));
    await checkLocalState(store);
    const disk = await loadMesh(store, systemClock, log, retentionRules);
    // Without its member record, this host and the other members would reject each other.
    if (!disk.catalog.records.has(memberRecords.key(identity.hostId))) throw dataLost(config);
    return { store, disk };
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** Starts a worker's database again from the members that it knows. Its view then comes from an uplink. */
async function resetWorker(
  { config, identity }: StoreOwner,
  name: string,
  known: readonly PeerAddresses[],
): Promise<void> {
  const path = dataFiles.store(config.dataDir);
  const writes = known.map(({ hostId, addresses }) => {
    const role = hostId === identity.hostId ? { name, worker: {} } : { name: 'member' };
    const member = { hostId, addresses, joinedAt: new Date(0).toISOString(), joinedWith: 'init', ...role };
    return { key: memberRecords.key(hostId), value: JSON.stringify(member) };
  });
  // These have the lowest timestamps, so the real records replace them.
  const drafted = draft(newCatalog(), writes, identity.hostId, 0);
  await rm(path, { recursive: true, force: true });
  const store = await LevelStore.open(path);
  await storeRecords(store, drafted.ok ? drafted.records : []).finally(() => store.close());
}

/** Sets the damaged database aside only when its replacement is complete, so an interrupted attempt can be repeated. */
async function restore({ config, identity, meshId, log }: StoreOwner, peers: readonly PeerAddresses[]): Promise<void> {
  const path = dataFiles.store(config.dataDir);
  const newPath = `${path}.new`;
  const damagedPath = `${path}.damaged`;
  const marker = lostWritesMarker(path);
  const explain = (problem: Message) =>
    existsSync(marker) ? msg('recovery.lost-writes', { problem, marker }) : problem;
  if (peers.length === 0) throw new ShoalError('not-found', explain(msg('recovery.store-damaged-alone', { path })));
  await using client = await createStartupClient(identity.privateKey, meshId);
  const failures: Message[] = [];
  for (const peer of peers) {
    try {
      await download(client, peer, newPath);
    } catch (error) {
      const addresses = peer.addresses.map(endpointInAddress);
      failures.push(msg('recovery.peer-failed', { addresses, reason: messageOfError(error) }));
      continue;
    }
    if (existsSync(path)) {
      await rm(damagedPath, { recursive: true, force: true });
      await rename(path, damagedPath);
    }
    await rename(newPath, path);
    log.warn({ peer: peer.hostId, damagedPath }, 'restored the catalog from another member');
    return;
  }
  throw new ShoalError('host-unreachable', explain(msg('recovery.store-damaged', { path, failures })));
}

async function download(client: StartupClient, peer: PeerAddresses, path: string): Promise<void> {
  await rm(path, { recursive: true, force: true });
  await using opened = new AsyncDisposableStack();
  const store = opened.adopt(await LevelStore.open(path), (level) => level.close());
  for await (const records of catalogPages(client, peer)) await storeRecords(store, records);
}

/** Downloads a peer's whole catalog. */
export async function* catalogPages(
  client: StartupClient,
  peer: PeerAddresses,
): AsyncGenerator<readonly CatalogRecord[]> {
  let afterKey = '';
  for (let page = 0; page < PAGES_MAX; page++) {
    const fetchPage = () => client.call(peer, pageCall, Buffer.from(afterKey));
    // The peer closes the connection from time to time, because this host sends no gossip.
    const records = await fetchPage().catch(fetchPage);
    const last = records.at(-1);
    if (last === undefined) return;
    yield records;
    afterKey = last.key;
  }
  throw new ShoalError('too-large', msg('mesh.response-too-large'));
}

const dataLost = ({ dataDir }: AgentConfig, cause?: unknown): ShoalError =>
  new ShoalError('not-found', msg('daemon.data-lost', { dataDir }), { cause });
