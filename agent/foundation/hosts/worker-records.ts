import type { HostId } from '../../../protocol/ids.ts';
import type { HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import { Emitter } from '../lib/emitter.ts';
import {
  assumedContainer,
  type FalseClaim,
  falseClaimsIn,
  trustedRecord,
  type WorkerFacts,
} from './core/trusted-record.ts';
import type { MeshView } from './mesh-view.ts';
import { assignmentRecords, hostIntentRecords, memberRecords, subnetRecords } from './records.ts';

/** The kinds that `trustedRecord` depends on. Their keys continue with a host's id. */
const FACT_KINDS = [assignmentRecords, hostIntentRecords, memberRecords, subnetRecords];

/** Keeps the records of workers as they were signed, and passes on only what the catalog confirms. */
export class WorkerRecords {
  /** A worker has claimed something that members do not believe. */
  readonly distrusted = new Emitter<[hostId: HostId, claim: FalseClaim]>();
  readonly #catalog: Pick<Catalog, 'get'>;
  readonly #view: MeshView;
  readonly #self: HostId;
  readonly #reported = new Map<HostId, readonly [record: HostRecord, incarnation: number]>();

  constructor(catalog: Pick<Catalog, 'get'>, view: MeshView, self: HostId) {
    this.#catalog = catalog;
    this.#view = view;
    this.#self = self;
  }

  /** Returns what to believe of a new record. A worker gets other records only from members, which have filtered them. */
  accept(record: HostRecord, incarnation: number): HostRecord {
    const { hostId } = record;
    if (!this.#isFiltered(hostId)) return record;
    const facts = this.#factsOf(hostId);
    const before = this.reportedBy(hostId);
    const known = before === undefined ? [] : falseClaimsIn(before, facts);
    this.#reported.set(hostId, [record, incarnation]);
    for (const claim of falseClaimsIn(record, facts)) if (!known.includes(claim)) this.distrusted.emit(hostId, claim);
    return trustedRecord(record, facts);
  }

  /** Returns a worker's latest record, unfiltered. */
  reportedBy(hostId: HostId): HostRecord | undefined {
    return this.#reported.get(hostId)?.[0];
  }

  /** Returns the workers whose records must be filtered again after a change of these keys. */
  affectedBy(keys: readonly string[]): ReadonlySet<HostId> {
    const facts = keys.filter((key) => FACT_KINDS.some((kind) => kind.owns(key)));
    return new Set(facts.map((key) => key.split('/')[1] as HostId).filter((hostId) => this.#isFiltered(hostId)));
  }

  /** Applies a worker's latest record again. Without one, its replicas are assumed to exist, so that its apps' host loss policies apply. */
  refresh(hostId: HostId, apply: (record: HostRecord, incarnation: number) => void): void {
    if (!this.#isFiltered(hostId)) return;
    const reported = this.#reported.get(hostId);
    if (this.#view.isEvicted(hostId)) this.#reported.delete(hostId);
    else if (reported !== undefined) apply(...reported);
    else this.#view.assumeContainers(hostId, this.#view.assignmentsOn(hostId).flatMap(assumedContainer));
  }

  #isFiltered(hostId: HostId): boolean {
    return !this.#view.abilitiesOf(hostId).isTrusted && this.#view.abilitiesOf(this.#self).hasCatalog;
  }

  #factsOf(hostId: HostId): WorkerFacts {
    return {
      name: this.#catalog.get(memberRecords.key(hostId))?.value.name ?? '',
      labels: this.#view.intentOf(hostId)?.labels ?? {},
      assignments: this.#view.assignmentsOn(hostId),
      subnet: ifReadable(() => this.#catalog.get(subnetRecords.key(hostId))?.value.subnet, undefined),
    };
  }
}
