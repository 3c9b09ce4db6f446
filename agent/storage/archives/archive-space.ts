import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { memberRecords, ownerRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { hostIntentRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { WRITE_COPIES } from '../../images/blobs/blob-peers.ts';
import type { ReplicaRules } from '../../images/blobs/blob-references.ts';
import type { StoreUsage } from '../../images/blobs/blob-store/blob-store.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import { hiddenBlobRecords } from '../../images/blobs/records.ts';
import { barredHostsOf } from './core/allowed-hosts.ts';
import { storedBytesOf } from './core/archives-of.ts';
import { type BudgetHost, whyOverBudget } from './core/budget.ts';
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

function indexArchives(records: CatalogView, clock: Clock) {
  const { archives, hasClaims } = keptArchives(records, clock.nowMs());
  const teams = new Set(archives.values().map(({ team }) => team));
  return {
    archives,
    sizes: new Map(archives.entries().map(([digest, { storedBytes }]) => [digest, storedBytes])),
    budgeted: [...archives].filter(([, { isBudgeted }]) => isBudgeted),
    barredByTeam: new Map(teams.values().map((team) => [team, barredHostsOf(records, team)])),
    validUntilMs: hasClaims ? clock.monotonicMs() + CLAIM_CHECK_MS : Infinity,
  };
}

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
      if (watched.some((kind) => keys.some(kind.owns))) this.#cached = undefined;
    });
  }

  kept(): ReadonlyMap<Digest, number> {
    return this.#index().sizes;
  }

  barredHostsOf(digest: Digest): readonly HostId[] {
    const { archives, barredByTeam } = this.#index();
    const archive = archives.get(digest);
    return archive?.isOfStack ? (barredByTeam.get(archive.team) ?? []) : [];
  }

  budgetedBytes(): number {
    return storedBytesOf(this.#pinnedHere());
  }

  fitsBudget(digest: Digest, usage: StoreUsage): boolean | undefined {
    const archive = this.#index().archives.get(digest);
    if (!archive?.isBudgeted) return undefined;
    const diskFreeBytes = usage.diskFreeBytes + (this.#deps.meshBlobs.localIndex.sizeOf(digest) ?? 0);
    const host = { ...usage, diskFreeBytes, name: '', held: this.#pinnedHere() };
    return whyOverBudget(this.#records, host, archive) === undefined;
  }

  /**
   * Checks that this host and enough holders have room for a new archive, and returns the hosts that have none.
   *
   * @throws ShoalError disk-full, host-unreachable
   */
  async requireRoom(archive: KeptArchive): Promise<HostId[]> {
    const { peers } = this.#deps.meshBlobs;
    const barred = archive.isOfStack ? barredHostsOf(this.#records, archive.team) : [];
    const allowed = [...new Set([peers.hostId, ...peers.alive()])].filter((hostId) => !barred.includes(hostId));
    if (allowed.length === 0) throw new ShoalError('host-unreachable', msg('archives.no-host'));
    if (!archive.isBudgeted) return [];
    const { blobs, view } = this.#deps;
    const usage = await blobs.usage();
    const diskFreeBytes = usage.diskFreeBytes + (this.writing.has(archive) ? archive.storedBytes : 0);
    const held = [...this.writing].filter((each) => each.isBudgeted && each !== archive);
    const here = { ...usage, diskFreeBytes, held, name: view.nameOf(peers.hostId) };
    const full = this.#fullAmong(allowed, archive, { ...here, held: [...held, ...this.#pinnedHere()] });
    const isShort = allowed.length - full.length < WRITE_COPIES;
    // This host writes the archive first, even if it does not keep it.
    const reason = (isShort ? full[0]?.reason : undefined) ?? whyOverBudget(this.#records, here, archive);
    if (reason !== undefined) throw new ShoalError('disk-full', reason);
    return full.map(({ hostId }) => hostId);
  }

  /** For other hosts, this is an estimate from their records. Each host checks again before it stores a replica. */
  #fullAmong(hostIds: readonly HostId[], archive: KeptArchive, here: BudgetHost) {
    const { view, meshBlobs } = this.#deps;
    const assigned = new Map(hostIds.map((hostId): [HostId, KeptArchive[]] => [hostId, []]));
    for (const [digest, kept] of this.#index().budgeted)
      for (const hostId of meshBlobs.peers.holdersOf(digest)) assigned.get(hostId)?.push(kept);
    return [...assigned].flatMap(([hostId, held]) => {
      const usage = view.recordOf(hostId)?.blobs;
      const diskFreeBytes = (usage?.diskFreeBytes ?? 0) + REPORTED_STEP_BYTES;
      const reported = usage && { ...usage, diskFreeBytes, held, name: view.nameOf(hostId) };
      const host = hostId === meshBlobs.peers.hostId ? here : reported;
      const reason = host && whyOverBudget(this.#records, host, archive);
      return reason ? { hostId, reason } : [];
    });
  }

  #pinnedHere(): KeptArchive[] {
    const { localIndex } = this.#deps.meshBlobs;
    return this.#index().budgeted.flatMap(([digest, archive]) => (localIndex.isPinned(digest) ? archive : []));
  }

  #index() {
    const { clock } = this.#deps;
    if (this.#cached === undefined || clock.monotonicMs() >= this.#cached.validUntilMs)
      this.#cached = indexArchives(this.#records, clock);
    return this.#cached;
  }
}
