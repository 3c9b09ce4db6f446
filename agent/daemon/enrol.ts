import { randomBytes } from 'node:crypto';
import manifest from '../../package.json' with { type: 'json' };
import { ShoalError } from '../../protocol/errors.ts';
import { FEATURES } from '../../protocol/foundation/features.ts';
import { parseJoinToken } from '../../protocol/foundation/token.ts';
import type { HostId, MeshId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { MemberRecord } from '../../protocol/schemas/foundation/member.ts';
import { PROTOCOL_VERSION } from '../../protocol/version.ts';
import { releaseKeyRecord } from '../fleet/releases/records.ts';
import { rootTokenOf } from '../foundation/access/core/root-tokens.ts';
import { accessTokenRecords } from '../foundation/access/records.ts';
import { MESH_KEY_BYTES } from '../foundation/catalog/secret-cipher.ts';
import { memberRecords, networkSettingsRecord } from '../foundation/hosts/records.ts';
import { makePrivateDirectory } from '../foundation/lib/local-files.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import { joinReplyCodec, joinRequestCodec } from '../foundation/mesh/codec/join.ts';
import { newCatalog } from '../foundation/mesh/core/records/catalog.ts';
import { draft } from '../foundation/mesh/core/records/draft.ts';
import type { CatalogRecord } from '../foundation/mesh/core/records/record.ts';
import { LevelStore } from '../foundation/mesh/level/level-store.ts';
import { reachableAddresses } from '../foundation/mesh/libp2p/addresses.ts';
import { loadIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { dialJoin } from '../foundation/mesh/libp2p/join.ts';
import { storeRecords } from '../foundation/mesh/mesh-disk.ts';
import { findOverlappingRoute } from '../traffic/network/core/address-range.ts';
import { readHostRoutes } from '../traffic/network/host-routes.ts';
import { multiaddrOf } from './address-settings.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles, type MeshFile, writeAdminToken, writeMeshFile, writeMeshKey } from './data-dir.ts';
import { writeKnownPeers } from './known-peers.ts';

const JOIN_TIMEOUT_MS = 15_000;
const JOIN_RETRY_MS = 30_000;

/** Creates a mesh with this host as its first member. The mesh file is written last, so an interrupted run can be repeated. */
export async function initMesh(config: AgentConfig): Promise<MeshId> {
  const range = config.networkRange;
  await checkHostRoutes(config, range, 'network.range-overlaps-at-init');
  await makePrivateDirectory(config.dataDir);
  const { hostId } = await loadIdentity(dataFiles.identity(config.dataDir));
  const meshId = randomBytes(10).toString('hex') as MeshId;
  const member = firstMember(config, hostId);
  const admin = rootTokenOf('admin', {
    ...(config.isAdminTokenShared ? {} : { hostId }),
    createdAt: member.joinedAt,
    ...(await writeAdminToken(config.dataDir)),
  });
  const stamps = { createdAt: member.joinedAt, updatedAt: member.joinedAt, updatedBy: admin.id };
  const drafted = draft(
    newCatalog(),
    [
      { key: memberRecords.key(hostId), value: JSON.stringify(member) },
      { key: accessTokenRecords.key(admin.id), value: JSON.stringify(admin) },
      { key: networkSettingsRecord.key(), value: JSON.stringify({ range }) },
      ...(config.releaseKey === undefined
        ? []
        : [{ key: releaseKeyRecord.key(), value: JSON.stringify({ publicKey: config.releaseKey, ...stamps }) }]),
    ],
    hostId,
    systemClock.nowMs(),
  );
  if (!drafted.ok) throw new Error(`the initial catalog records are invalid: ${drafted.reason}`);
  await writeMeshKey(config.dataDir, randomBytes(MESH_KEY_BYTES));
  await enrol(config, meshId, drafted.records);
  return meshId;
}

/**
 * Joins a mesh by presenting the token to one of the members listed in it.
 *
 * @throws ShoalError token-invalid, evicted, already-exists if the name is taken, conflict if a route of this host overlaps the
 * container network, host-unreachable if no member responds
 */
export async function joinMesh(config: AgentConfig, tokenText: string): Promise<MeshFile> {
  const { meshId, meshKey, records } = await requestAdmission(config, tokenText);
  const { hostId } = await loadIdentity(dataFiles.identity(config.dataDir));
  const own = membersIn(records).find((member) => member.hostId === hostId);
  if (meshKey.length === MESH_KEY_BYTES) await writeMeshKey(config.dataDir, meshKey);
  // The token decides a worker's name.
  const role = own?.worker && { name: own.name, isWorker: true };
  await enrol(config, meshId, records, role);
  return { meshId, name: config.name, ...role };
}

/** Presents the token to a member, and returns its response. Throws like `joinMesh`. */
export async function requestAdmission(config: AgentConfig, tokenText: string) {
  const token = parseJoinToken(tokenText);
  if (token.expiresAtMs <= systemClock.nowMs()) throw new ShoalError('token-invalid', msg('daemon.token-expired'));
  const addresses = advertised(config);
  if (addresses.length === 0) addresses.push(...interfaceAddresses(config));
  if (addresses.length === 0) throw new ShoalError('invalid-request', msg('daemon.advertise-required'));
  await checkHostRoutes(config, token.networkRange, 'network.range-overlaps-at-join');
  await makePrivateDirectory(config.dataDir);
  const { privateKey } = await loadIdentity(dataFiles.identity(config.dataDir));
  const request = joinRequestCodec.encode({
    tokenId: token.tokenId,
    secret: token.secret,
    name: config.name,
    addresses,
    features: FEATURES,
    protocolVersion: PROTOCOL_VERSION,
    agentVersion: manifest.version,
  });
  const { meshId, addresses: members } = token;
  const options = {
    addresses: members,
    meshId,
    privateKey,
    request,
    timeoutMs: JOIN_TIMEOUT_MS,
    retryForMs: JOIN_RETRY_MS,
  };
  const response = await dialJoin(options);
  const reply = joinReplyCodec.decode(response);
  if (reply.meshId !== meshId) throw new ShoalError('conflict', msg('daemon.join-wrong-mesh'));
  return reply;
}

/** Refuses a host that already routes part of the range, because the container network would cut it off from those addresses. */
export async function checkHostRoutes(
  config: AgentConfig,
  range: string,
  code: 'network.range-overlaps-at-init' | 'network.range-overlaps-at-join',
): Promise<void> {
  if (config.network.tunnelPort === undefined) return;
  const route = findOverlappingRoute(range, await readHostRoutes());
  if (route !== undefined)
    throw new ShoalError('conflict', msg(code, { range, route: route.destination, device: route.device }));
}

export async function enrol(
  config: AgentConfig,
  meshId: MeshId,
  records: readonly CatalogRecord[],
  role?: Partial<MeshFile>,
): Promise<void> {
  const store = await LevelStore.open(dataFiles.store(config.dataDir));
  try {
    await storeRecords(store, records);
  } finally {
    await store.close();
  }
  await writeKnownPeers(config.dataDir, peersIn(records));
  await writeMeshFile(config.dataDir, { meshId, name: config.name, ...role });
}

const membersIn = (records: readonly CatalogRecord[]): MemberRecord[] =>
  records.filter(({ key, deleted }) => memberRecords.owns(key) && !deleted).map(({ value }) => JSON.parse(value));

export const peersIn = (records: readonly CatalogRecord[]) =>
  membersIn(records).map(({ hostId, addresses }) => ({ hostId: hostId as HostId, addresses }));

export const firstMember = (config: AgentConfig, hostId: HostId): MemberRecord => ({
  hostId,
  name: config.name,
  addresses: advertised(config),
  joinedAt: new Date(systemClock.nowMs()).toISOString(),
  joinedWith: 'init',
});

const advertised = (config: AgentConfig): string[] => {
  const address = config.advertise ?? (/^(0\.0\.0\.0|::)$/.test(config.mesh.address) ? undefined : config.mesh.address);
  return address === undefined ? [] : [multiaddrOf(address, config.mesh.port)];
};

const interfaceAddresses = ({ mesh }: AgentConfig): string[] =>
  reachableAddresses([multiaddrOf(mesh.address, mesh.port)])
    .filter((address) => !/^\/ip[46]\/(127\.|::1\/)/.test(address))
    .slice(0, limits.addresses);
