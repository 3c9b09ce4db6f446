import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { memberRecords, ownerRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { skippingView } from '../../foundation/catalog/core/reading.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { hostIntentRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { COPIES, WRITE_COPIES } from '../../images/blobs/blob-peers.ts';
import type { ReplicaRules } from '../../images/blobs/blob-references.ts';
import type { StoreUsage } from '../../images/blobs/blob-store/blob-store.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import { hiddenBlobRecords } from '../../images/blobs/records.ts';
import type { SizedBlob } from '../../images/blobs/replication/replication.ts';
import { barredHostsOf } from './core/allowed-hosts.ts';
import { storedBytesOf } from './core/archives-of.ts';
import { type BudgetHost, budgetBytesOf, type Payer, type Room, roomAmong, roomOn } from './core/budget.ts';
import { type KeptArchive, keptArchives } from './core/kept-archives.ts';
import { backupRecords, fileListRecords, meshBackupRecords, seedRecords, walPieceRecords } from './records.ts';

const CLAIM_CHECK_MS = 60_000;
/** A host record has the free disk space rounded down to this. */
const REPORTED_STEP_BYTES = 1024 ** 3;
const watched = [
  walPieceRecords,
  backupRecords,
  fileListRecords,
  meshBackupRecords,
  seedRecords,
  hiddenBlobRecords,
  ownerRecords,
  hostIntentRecords,
  memberRecords,
];

export interface ArchiveSpaceDeps extends Pick<CatalogServices, 'catalog'>, BlobsServices {
  readonly blobs: Blobs;
  readonly view: MeshView;
  readonly clock: Clock;
}

function indexArchives(all: CatalogView, clock: Clock) {
  const unreadable = new Set<string>();
  const records = skippingView(all, (key) => unreadable.add(key));
  const { archives, hasClaims } = keptArchives(records, clock.nowMs());
  const teams = new Set(archives.values().map(({ team }) => team));
  return {
    archives,
    sizes: new Map(archives.entries().map(([digest, { storedBytes }]) => [digest, storedBytes])),
    barredByTeam: new Map(teams.values().map((team) => [team, barredHostsOf(records, team)])),
    unreadable,
    validUntilMs: hasClaims ? clock.monotonicMs() + CLAIM_CHECK_MS : Infinity,
  };
}

type MeasuredHost = BudgetHost & Pick<StoreUsage, 'backupBytes'>;
type Archives = ReadonlyMap<Digest, KeptArchive>;

interface RoomQuery extends Payer {
  /** The hosts that write the backup, each with the disk space that it needs besides, such as for a temporary copy. */
  readonly writers: ReadonlyMap<HostId, number>;
}

/** Returns the room for a backup now, or with other records, such as those after a deletion. Undefined if no host is known. */
export type RoomEstimate = (query: RoomQuery, view?: CatalogView) => Room | undefined;

/** Decides which hosts may keep an archive, and have room for it. */
export class ArchiveSpace implements ReplicaRules {
  /** The archives that this host is writing, with their sizes so far. */
  readonly writing = new Set<KeptArchive>();
  readonly #deps: ArchiveSpaceDeps;
  readonly #records: CatalogView;
  #cached: ReturnType<typeof indexArchives> | undefined;

  constructor(deps: ArchiveSpaceDeps) {
    this.#deps = deps;
    this.#records = catalogViewOf(deps.catalog);
    deps.catalog.onChange((keys) => {
      const wasSkipped = (key: string) => this.#cached?.unreadable.has(key);
      if (watched.some((kind) => keys.some(kind.owns)) || keys.some(wasSkipped)) this.#cached = undefined;
    });
  }

  kept(): ReadonlyMap<Digest, number> {
    return this.#index().sizes;
  }

  requireAll(): void {
    const [key] = this.#index().unreadable;
    if (key !== undefined) this.#records.get(key as RecordKey<unknown>);
  }

  barredHostsOf(digest: Digest): readonly HostId[] {
    const { archives, barredByTeam } = this.#index();
    const archive = archives.get(digest);
    return archive?.isOfStack ? (barredByTeam.get(archive.team) ?? []) : [];
  }

  isBackup(digest: Digest): boolean {
    return this.#index().archives.has(digest);
  }

  whyNoRoom({ digest, sizeBytes }: SizedBlob, usage: StoreUsage): Message | undefined {
    // The writer has checked the budget for a blob whose record has yet to arrive.
    const payer = this.#index().archives.get(digest) ?? { team: undefined, isBudgeted: false };
    const diskFreeBytes = usage.diskFreeBytes + (this.#deps.meshBlobs.localIndex.sizeOf(digest) ?? 0);
    const { leftBytes, reason } = roomOn(this.#records, this.#here({ ...usage, diskFreeBytes }), payer);
    return sizeBytes > leftBytes ? reason : undefined;
  }

  /** Returns how much default backups and logs may use on this host. */
  async budgetBytes(): Promise<number> {
    return budgetBytesOf(this.#records, this.#here(await this.#deps.blobs.usage()));
  }

  /**
   * Checks that this host and enough holders have room for a new blob, and returns the hosts that have none.
   *
   * @throws ShoalError disk-full, host-unreachable
   */
  async requireRoom(archive: KeptArchive): Promise<HostId[]> {
    const { blobs, meshBlobs } = this.#deps;
    const allowed = this.#allowedHosts(archive);
    if (allowed.length === 0) throw new ShoalError('host-unreachable', msg('archives.no-host'));
    const usage = await blobs.usage();
    const diskFreeBytes = usage.diskFreeBytes + (this.writing.has(archive) ? archive.storedBytes : 0);
    const stored = this.#here({ ...usage, diskFreeBytes });
    const here = { ...stored, held: [...stored.held, ...[...this.writing].filter((each) => each !== archive)] };
    const hosts = new Map<HostId, MeasuredHost>([
      ...this.#others(this.#index().archives),
      [meshBlobs.peers.hostId, here],
    ]);
    const whyFull = (host: BudgetHost | undefined) => {
      const room = host && roomOn(this.#records, host, archive);
      return room && archive.storedBytes > room.leftBytes ? room.reason : undefined;
    };
    const full = allowed.filter((hostId) => whyFull(hosts.get(hostId)));
    const isShort = allowed.length - full.length < WRITE_COPIES;
    // This host writes the blob first, even if it does not keep it.
    const reason = whyFull(here) ?? (isShort && full[0] ? whyFull(hosts.get(full[0])) : undefined);
    if (reason !== undefined) throw new ShoalError('disk-full', reason);
    return full;
  }

  /** Measures this host's disk, and returns a function that estimates the room for a whole backup of a stack. */
  async estimateRoom(): Promise<RoomEstimate> {
    const { blobs, meshBlobs, clock } = this.#deps;
    const usage = await blobs.usage();
    return (query, view) => {
      const { archives } = view ? indexArchives(view, clock) : this.#index();
      const hosts = new Map<HostId, MeasuredHost>([
        ...this.#others(archives),
        [meshBlobs.peers.hostId, this.#here(usage, archives)],
      ]);
      const roomOf = (hostId: HostId) => {
        const host = hosts.get(hostId);
        if (host === undefined) return [];
        // A host frees deleted data after a delay. Without this, more would be deleted meanwhile.
        const freedBytes = Math.max(0, host.backupBytes - storedBytesOf(host.held));
        const diskFreeBytes = host.diskFreeBytes + freedBytes - (query.writers.get(hostId) ?? 0);
        return roomOn(this.#records, { ...host, diskFreeBytes }, query);
      };
      const holders = this.#allowedHosts({ ...query, isOfStack: true }).flatMap(roomOf);
      return roomAmong(holders, [...query.writers.keys()].flatMap(roomOf), COPIES);
    };
  }

  #allowedHosts({ isOfStack, team }: Pick<KeptArchive, 'isOfStack' | 'team'>): HostId[] {
    const { peers } = this.#deps.meshBlobs;
    const barred = isOfStack ? barredHostsOf(this.#records, team) : [];
    return [...new Set([peers.hostId, ...peers.alive()])].filter((hostId) => !barred.includes(hostId));
  }

  #here(usage: StoreUsage, archives: Archives = this.#index().archives) {
    const { peers, localIndex } = this.#deps.meshBlobs;
    const held = [...archives].flatMap(([digest, archive]) => (localIndex.isPinned(digest) ? archive : []));
    return { ...usage, held, name: this.#deps.view.nameOf(peers.hostId) };
  }

  /** Describes the other hosts from their records, which is an estimate. Each host checks again before it stores a replica. */
  #others(archives: Archives) {
    const { view, meshBlobs } = this.#deps;
    const { peers } = meshBlobs;
    const hostIds = peers.alive().filter((hostId) => hostId !== peers.hostId);
    const assigned = new Map(hostIds.map((hostId): [HostId, KeptArchive[]] => [hostId, []]));
    for (const [digest, kept] of archives)
      for (const hostId of peers.holdersOf(digest)) assigned.get(hostId)?.push(kept);
    return [...assigned].flatMap(([hostId, held]) => {
      const usage = view.recordOf(hostId)?.blobs;
      if (usage?.diskBytes === undefined) return [];
      const { diskBytes, backupBytes = 0 } = usage;
      const diskFreeBytes = usage.diskFreeBytes + REPORTED_STEP_BYTES;
      return [[hostId, { ...usage, diskBytes, diskFreeBytes, backupBytes, held, name: view.nameOf(hostId) }] as const];
    });
  }

  #index() {
    const { clock } = this.#deps;
    if (this.#cached === undefined || clock.monotonicMs() >= this.#cached.validUntilMs)
      this.#cached = indexArchives(this.#records, clock);
    return this.#cached;
  }
}
