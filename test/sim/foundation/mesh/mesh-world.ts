import { retentionRules } from '../../../../agent/daemon/modules.ts';
import { evictionRecords, memberRecords } from '../../../../agent/foundation/hosts/records.ts';
import type { Context } from '../../../../agent/foundation/lib/core/context.ts';
import type { MeshEffect, MeshEvent } from '../../../../agent/foundation/mesh/core/events.ts';
import { applyUpdate } from '../../../../agent/foundation/mesh/core/membership/liveness.ts';
import { meshStep } from '../../../../agent/foundation/mesh/core/mesh.ts';
import type { GossipMessage } from '../../../../agent/foundation/mesh/core/messages.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import { type DecodeHostRecord, HostRecordStore } from '../../../../agent/foundation/mesh/core/records/host-records.ts';
import { merge } from '../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../../../agent/foundation/mesh/core/records/record.ts';
import { createMesh, type MeshState } from '../../../../agent/foundation/mesh/core/state.ts';
import { TICK_MS } from '../../../../agent/foundation/mesh/core/tick-clock.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { NetworkOptions } from '../../framework/network.ts';
import { World } from '../../framework/world.ts';

/** The state that survives a crash: the key, the last start incarnation, and the catalog unless the test drops it. */
interface Disk {
  readonly catalog: Map<string, CatalogRecord>;
  starts: number;
  /** The incarnation of the last start: the wall clock, or the previous one plus 1 if the clock was set back. */
  incarnation: number;
}

/** One member: its core state, its disk and the version of its host record. */
export interface Member {
  readonly hostId: HostId;
  readonly disk: Disk;
  mesh: MeshState;
  sequence: number;
}

export interface MeshWorldOptions {
  readonly seed: number;
  readonly members: number;
  readonly network: NetworkOptions;
  readonly clockSkewMsMax?: number;
  /** The length of a host id, for byte counts. Real ids have 52 characters. */
  readonly idLength?: number;
  /** Starts with all members already known to each other, which skips the traffic burst of a simultaneous start. */
  readonly isSettled?: boolean;
}

/** Members share decoded records, so that a large mesh fits into memory. */
const decoded = new WeakMap<Uint8Array, HostRecord>();

/** Signatures are verified by `MeshService`, so every record here counts as genuine. */
const decode: DecodeHostRecord = (payload) => {
  const value = decoded.get(payload) ?? (JSON.parse(new TextDecoder().decode(payload)) as HostRecord);
  decoded.set(payload, value);
  return { ok: true, value };
};

/** Initializes a member as if it had received every other member's announcement long ago. */
function settle({ membership }: MeshState, founders: Iterable<Member>, ctx: Context): void {
  membership.hasAnnounced = true;
  for (const { hostId, disk } of founders) {
    const update = { hostId, status: 'alive', incarnation: disk.incarnation, by: hostId } as const;
    if (hostId !== membership.self) applyUpdate(membership, update, ctx);
  }
}

/** Runs the real mesh core in a minimal harness. Admission follows the catalog, and crashes break links. */
export class MeshWorld {
  readonly world: World<GossipMessage>;
  readonly members = new Map<HostId, Member>();
  /** Called with every effect before it is applied. */
  onEffect: (member: Member, effect: MeshEffect) => void = () => {};
  /** Replaces or drops a message before the core gets it, as `MeshService` does. */
  onReceive: (member: Member, from: HostId, message: GossipMessage) => GossipMessage | undefined = (
    _member,
    _from,
    message,
  ) => message;
  readonly #founders: readonly HostId[];
  readonly #isSettled: boolean;

  constructor({ seed, members, network, clockSkewMsMax = 0, idLength = 12, isSettled = false }: MeshWorldOptions) {
    this.#isSettled = isSettled;
    this.world = new World({ seed, network, tickMs: TICK_MS, clockSkewMsMax });
    this.#founders = Array.from(
      { length: members },
      (_, i) => `host-${String(i).padStart(idLength - 5, '0')}` as HostId,
    );
    for (const hostId of this.#founders) this.start(hostId);
    if (!isSettled) return;
    for (const { hostId, mesh } of this.members.values()) {
      settle(mesh, this.members.values(), this.world.contextOf(hostId));
    }
  }

  get ids(): readonly HostId[] {
    return [...this.members.keys()];
  }

  /** Returns the members whose agent is running. */
  get running(): readonly Member[] {
    return [...this.members.values()].filter(({ hostId }) => this.world.isUp(hostId));
  }

  member(hostId: HostId): Member {
    const member = this.members.get(hostId);
    if (member === undefined) throw new Error(`no member ${hostId}`);
    return member;
  }

  /** Starts an agent, or restarts it from its disk. */
  start(hostId: HostId): void {
    this.world.start(hostId, (context) => {
      const disk = this.members.get(hostId)?.disk ?? { catalog: new Map(), starts: 0, incarnation: 0 };
      disk.starts += 1;
      disk.incarnation = Math.max(Math.floor(context.nowMs), disk.incarnation + 1);
      const catalog = newCatalog(retentionRules);
      merge(catalog, disk.catalog.values(), context.nowMs, 'disk');
      const mesh = createMesh({
        self: hostId,
        startIncarnation: disk.incarnation,
        catalog,
        hosts: new HostRecordStore(decode),
      });
      const member: Member = { hostId, disk, mesh, sequence: 0 };
      this.members.set(hostId, member);
      this.#step(member, { type: 'members', members: this.#admitted(member) }, context);
      return {
        tick: (ctx) => this.#step(member, { type: 'tick' }, ctx),
        receive: (from, received, ctx) => {
          const message = this.onReceive(member, from as HostId, received);
          if (message !== undefined) this.#step(member, { type: 'message', from: from as HostId, message }, ctx);
        },
      };
    });
    if (!this.#isSettled || this.member(hostId).disk.starts > 1) this.publishHost(hostId);
  }

  /** Simulates `kill -9`. The other members' sockets break shortly afterwards. */
  crash(hostId: HostId, losesDisk = false): void {
    this.world.crash(hostId);
    if (losesDisk) this.member(hostId).disk.catalog.clear();
    for (const other of this.running) {
      if (!this.world.network.canReach(hostId, other.hostId)) continue;
      this.world.after(5, () => this.step(other.hostId, { type: 'link', peer: hostId, state: 'down' }));
    }
  }

  /** Feeds an event to a running member. */
  step(hostId: HostId, event: MeshEvent): void {
    if (this.world.isUp(hostId)) this.#step(this.member(hostId), event, this.world.contextOf(hostId));
  }

  /** Publishes a new version of the member's host record. */
  publishHost(hostId: HostId): void {
    const member = this.member(hostId);
    member.sequence += 1;
    const payload = new TextEncoder().encode(JSON.stringify({ hostId, name: `n${member.sequence}` }));
    const { incarnation } = member.disk;
    const record = { hostId, incarnation, sequence: member.sequence, payload, signature: new Uint8Array(64) };
    this.step(hostId, { type: 'publish-host', record });
  }

  /** Writes to the catalog on a member. */
  write(hostId: HostId, key: string, value: object = {}): CatalogRecord | undefined {
    const { mesh } = this.member(hostId);
    const { nowMs } = this.world.contextOf(hostId);
    const drafted = draft(mesh.catalog, [{ key, value: JSON.stringify(value) }], hostId, nowMs);
    if (!drafted.ok) throw new Error(drafted.reason);
    this.step(hostId, { type: 'publish-catalog', records: drafted.records });
    return drafted.records[0];
  }

  evict(by: HostId, hostId: HostId): void {
    this.write(by, evictionRecords.key(hostId), { hostId });
  }

  /** Describes how the running members' views differ, or returns undefined if they all match the true state. */
  disagreement(): string | undefined {
    const [first, ...others] = this.running;
    if (first === undefined) return undefined;
    for (const other of others) {
      const parts = ['livenessHash', 'hosts', 'catalog'] as const;
      const views = [first, other].map(({ mesh }) => [
        mesh.view.liveness.livenessHash(),
        mesh.hosts.summary(),
        mesh.catalog.tree.root(),
      ]);
      const at = parts.findIndex((_, part) => views[0]?.[part] !== views[1]?.[part]);
      if (at >= 0) return `${first.hostId} and ${other.hostId} differ in ${parts[at]}`;
    }
    return this.#mistake(first);
  }

  /** Describes what is wrong in one member's view of the others. */
  #mistake({ hostId, mesh }: Member): string | undefined {
    for (const other of mesh.membership.members.values()) {
      const isUp = this.world.isUp(other.hostId);
      if (isUp !== (other.status === 'alive')) return `${hostId} holds ${other.hostId} ${other.status}`;
      const { disk, sequence } = this.member(other.hostId);
      const held = mesh.hosts.get(other.hostId)?.signed;
      if (!isUp || sequence === 0 || (held?.incarnation === disk.incarnation && held.sequence === sequence)) continue;
      return `${hostId} has record ${held?.incarnation}/${held?.sequence} of ${other.hostId}, not ${disk.incarnation}/${sequence}`;
    }
    return undefined;
  }

  #step(member: Member, event: MeshEvent, ctx: Context): void {
    for (const effect of meshStep(member.mesh, event, ctx)) this.#carryOut(member, effect, ctx);
  }

  #carryOut(member: Member, effect: MeshEffect, ctx: Context): void {
    this.onEffect(member, effect);
    if (effect.type === 'send') {
      this.world.send(member.hostId, effect.to, effect.message);
    } else if (effect.type === 'persist-catalog') {
      for (const record of effect.records) member.disk.catalog.set(record.key, record);
      for (const key of effect.removed) member.disk.catalog.delete(key);
    } else if (effect.type === 'catalog-changed') {
      const isAdmission = (key: string): boolean => memberRecords.owns(key) || evictionRecords.owns(key);
      if (effect.keys.some(isAdmission)) this.#step(member, { type: 'members', members: this.#admitted(member) }, ctx);
    } else if (effect.type !== 'keep') {
      this.world.note(() => `${member.hostId}: ${JSON.stringify(effect).slice(0, 200)}`);
    }
  }

  /** Returns the initial and joined members, excluding evicted ones. */
  #admitted({ mesh }: Member): { readonly hostId: HostId }[] {
    const joined = mesh.catalog.index.scan(memberRecords.prefix());
    const all = new Set([
      ...this.#founders,
      ...[...joined].map((key) => key.slice(memberRecords.prefix().length) as HostId),
    ]);
    return [...all].filter((id) => !mesh.catalog.records.has(evictionRecords.key(id))).map((hostId) => ({ hostId }));
  }
}
