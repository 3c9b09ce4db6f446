import { createHash } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId, MeshId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import type { TokenRecord } from '../../protocol/schemas/join-token.ts';
import { PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from '../../protocol/version.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { CommandService } from '../catalog/command-service.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { joinReplyCodec, joinRequestCodec } from '../mesh/codec/join.ts';
import { keys, prefixes } from '../mesh/core/records/keys.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { Transport } from '../mesh/transport.ts';
import { isTokenValid } from './core/admission.ts';
import type { MeshView } from './mesh-view.ts';

export interface JoinServiceParts {
  readonly meshId: MeshId;
  readonly transport: Transport;
  readonly commands: CommandService;
  readonly catalog: Catalog;
  readonly view: MeshView;
  readonly events: EventRecorder;
  readonly clock: Clock;
  readonly log: Log;
  /** Opens secrets of the catalog. */
  readonly meshKey: Uint8Array | undefined;
}

/** Lets hosts in that show a valid token. Any member can; the token's steward counts its uses. */
export class JoinService {
  readonly #parts: JoinServiceParts;

  constructor(parts: JoinServiceParts) {
    this.#parts = parts;
    parts.transport.handleJoin((from, body, signal) => this.#join(from, body, signal));
  }

  /** Whether strangers may connect at all. Also while there is a token that is used up, so that its holder is told. */
  isOpen(): boolean {
    const { catalog, clock } = this.#parts;
    return catalog.list<TokenRecord>(prefixes.tokens).some(({ value }) => isTokenValid(value, clock.nowMs()));
  }

  async #join(from: HostId, body: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const { commands, meshId, events, log } = this.#parts;
    const request = joinRequestCodec.decode(body);
    if (request.protocolVersion < PROTOCOL_VERSION_MIN || request.protocolVersion > PROTOCOL_VERSION + 1) {
      throw new ShoalError(
        'conflict',
        `This mesh speaks protocol ${PROTOCOL_VERSION}, the host ${request.protocolVersion}. Install the same release.`,
      );
    }
    await commands.run(
      {
        kind: 'member.admit',
        tokenId: request.tokenId,
        secretHash: createHash('sha256').update(request.secret).digest('hex'),
        hostId: from,
        name: request.name,
        addresses: [...request.addresses],
      },
      // No idempotency key: a host that joins again is judged again.
      { actor: { id: request.tokenId, role: 'admin' }, signal },
    );
    log.info({ hostId: from }, 'a host joined the mesh');
    events.record({
      kind: 'host.joined',
      message: `${request.name} joined the mesh`,
      host: from,
      actor: request.tokenId,
    });
    return joinReplyCodec.encode({
      meshId,
      records: this.#snapshot(from),
      meshKey: this.#parts.meshKey ?? new Uint8Array(),
    });
  }

  /**
   * What a new member needs first: itself, without which it can't start, the others, so that it can talk to them, and who may
   * command. As much of it as an answer holds; the rest comes with the first comparison of catalogs.
   */
  #snapshot(joiner: HostId): CatalogRecord[] {
    const { catalog, view } = this.#parts;
    const members = new Set([joiner, ...view.memberIds()].map(keys.member));
    const others = [prefixes.credentials, prefixes.hosts, prefixes.evictions].flatMap((prefix) => catalog.list(prefix));
    const records = [...members, ...others.map(({ key }) => key)].flatMap((key) => catalog.record(key) ?? []);
    let leftBytes = limits.joinBodyBytes / 2;
    return records.filter((record) => {
      leftBytes -= record.value.length + record.key.length + 256;
      return leftBytes > 0;
    });
  }
}
