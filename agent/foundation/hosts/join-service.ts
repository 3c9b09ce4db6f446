import { createHash } from 'node:crypto';
import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, MeshId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AdmitCommand } from '../../../protocol/schemas/foundation/admission.ts';
import type { MemberRecord } from '../../../protocol/schemas/foundation/member.ts';
import { PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from '../../../protocol/version.ts';
import { listMeshRobots } from '../access/core/token-actor.ts';
import { accessTokenRecords } from '../access/records.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { CommandService } from '../catalog/command-service.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import { UnreadableRecordError } from '../catalog/core/reading.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import type { Log } from '../lib/log.ts';
import { joinReplyCodec, joinRequestCodec } from '../mesh/codec/join.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { Transport } from '../mesh/transport.ts';
import { isTokenValid } from './core/admission.ts';
import { abilitiesOf } from './core/host-abilities.ts';
import type { FeatureGate } from './feature-gate.ts';
import type { MeshView } from './mesh-view.ts';
import {
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  networkSettingsRecord,
  reachabilityRecords,
  tokenRecords,
} from './records.ts';
import { type UplinkCandidatesDeps, uplinkCandidates } from './uplink-candidates.ts';

export interface JoinServiceDeps extends UplinkCandidatesDeps {
  readonly features: FeatureGate;
  readonly meshId: MeshId;
  readonly transport: Transport;
  readonly commands: CommandService;
  readonly commandTable: CommandTable;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly events: EventRecorder;
  readonly clock: Clock;
  readonly log: Log;
  /** The key that encrypts the catalog's secrets. */
  readonly meshKey: Uint8Array | undefined;
}

/** A host's attempt to join through this member. `code` is set if it was refused. */
interface JoinAttempt extends Pick<AdmitCommand, 'tokenId' | 'hostId' | 'name'> {
  readonly source: string | undefined;
  readonly code?: ErrorCode;
}

/** Admits hosts that present a valid join token. Any member can serve a join, and the token's steward counts its uses. */
export class JoinService {
  readonly attempts = new Emitter<[JoinAttempt]>();
  readonly #deps: JoinServiceDeps;

  constructor(deps: JoinServiceDeps) {
    this.#deps = deps;
    deps.transport.handleJoin((...request) => this.#join(...request));
  }

  /** Returns whether non-members may connect. A used-up token keeps joins open, so that its holder gets a clear error. */
  isOpen(): boolean {
    const { catalog, clock } = this.#deps;
    return catalog.listReadable(tokenRecords.prefix()).some(({ value }) => isTokenValid(value, clock.nowMs()));
  }

  async #join(from: HostId, body: Uint8Array, signal: AbortSignal, source?: string): Promise<Uint8Array> {
    const { commands, commandTable, meshId, events, log } = this.#deps;
    const request = joinRequestCodec.decode(body);
    if (request.protocolVersion < PROTOCOL_VERSION_MIN || request.protocolVersion > PROTOCOL_VERSION + 1) {
      const versions = { meshVersion: PROTOCOL_VERSION, hostVersion: request.protocolVersion };
      throw new ShoalError('conflict', msg('hosts.protocol-mismatch', versions));
    }
    this.#deps.features.checkAgent(request.name, request.features);
    // The host of an unreadable record may have the same name.
    const unreadable = this.#deps.catalog.unreadable().find(({ key }) => memberRecords.owns(key));
    if (unreadable !== undefined) throw new UnreadableRecordError(unreadable);
    const command: AdmitCommand = {
      kind: 'member.admit',
      tokenId: request.tokenId,
      secretHash: createHash('sha256').update(request.secret).digest('hex'),
      hostId: from,
      name: request.name,
      addresses: [...request.addresses],
    };
    const attempt = { tokenId: request.tokenId, hostId: from, name: request.name, source };
    const isRepeat = this.#deps.view.isWorker(from);
    let member: MemberRecord;
    try {
      // There is no idempotency key, so that a repeated join is validated again.
      const { body } = await commands.run(command, { actor: { id: request.tokenId, role: 'admin' }, signal });
      member = body as MemberRecord;
    } catch (error) {
      this.attempts.emit({ ...attempt, code: error instanceof ShoalError ? error.code : 'internal' });
      throw error;
    }
    this.attempts.emit(attempt);
    log.info({ hostId: from }, 'a host joined the mesh');
    // A worker can repeat its join for as long as its token is valid.
    if (!isRepeat)
      events.record({
        ...commandTable.eventOf(command, () => this.#deps.view.host(from)?.name ?? request.name),
        actor: request.tokenId,
      });
    if (!abilitiesOf(member).hasCatalog)
      return joinReplyCodec.encode({ meshId, records: this.#workerRecords(from), meshKey: new Uint8Array() });
    return joinReplyCodec.encode({
      meshId,
      records: this.#initialRecords(from),
      meshKey: this.#deps.meshKey ?? new Uint8Array(),
    });
  }

  /** Returns a worker's own member record, and those of the members that it may dial, with their current addresses. */
  #workerRecords(worker: HostId): CatalogRecord[] {
    const { catalog } = this.#deps;
    const members = uplinkCandidates(this.#deps, worker).flatMap(({ hostId, addresses }) => {
      const record = catalog.record(memberRecords.key(hostId));
      return record ? { ...record, value: JSON.stringify({ ...JSON.parse(record.value), addresses }) } : [];
    });
    const own = [memberRecords.key(worker), networkSettingsRecord.key()].flatMap((key) => catalog.record(key) ?? []);
    return [...own, ...members];
  }

  /**
   * Returns the records that a new member needs first, in order of importance: the network's range, its own member record, the other
   * members and how to reach them, robots with a mesh role, host settings and evictions. Records that do not fit in the response arrive with the first sync.
   */
  #initialRecords(joiner: HostId): CatalogRecord[] {
    const { catalog, view } = this.#deps;
    const members = new Set(
      [joiner, ...view.memberIds()].flatMap((id) => [memberRecords.key(id), reachabilityRecords.key(id)]),
    );
    const robots = listMeshRobots(catalogViewOf(catalog)).map(({ id }) => accessTokenRecords.key(id));
    const others = [hostIntentRecords.prefix(), evictionRecords.prefix()].flatMap((prefix) => catalog.list(prefix));
    const records = [networkSettingsRecord.key(), ...members, ...robots, ...others.map(({ key }) => key)].flatMap(
      (key) => catalog.record(key) ?? [],
    );
    let leftBytes = limits.joinBodyBytes / 2;
    return records.filter((record) => {
      leftBytes -= record.value.length + record.key.length + 256;
      return leftBytes > 0;
    });
  }
}
