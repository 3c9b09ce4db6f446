import { recordKinds, retentionRules } from '../../agent/daemon/modules.ts';
import { LocalCatalog } from '../../agent/foundation/catalog/local-catalog.ts';
import { FakeClock } from '../../agent/foundation/lib/clock-fake.ts';
import { type Log, silentLog } from '../../agent/foundation/lib/log.ts';
import { newCatalog } from '../../agent/foundation/mesh/core/records/catalog.ts';
import { HostRecordStore } from '../../agent/foundation/mesh/core/records/host-records.ts';
import { merge } from '../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../agent/foundation/mesh/core/records/record.ts';
import { createMesh } from '../../agent/foundation/mesh/core/state.ts';
import type { HostId } from '../../protocol/ids.ts';

/** Returns a host id that resembles the name. `0` and `l` are replaced because base 58 lacks them. */
export const hostIdOf = (name: string): HostId =>
  `12D3KooW${name.replaceAll('0', 'z').replaceAll('l', 'L').padEnd(20, 'x')}` as HostId;

/** One member's catalog without a mesh. A commit only merges the records: there is no disk and no gossip. */
export class CatalogMember {
  readonly hostId: HostId;
  readonly clock: FakeClock;
  readonly catalog: LocalCatalog;
  /** Records in the order in which they were committed here. */
  readonly committed: CatalogRecord[] = [];
  readonly logged: string[] = [];

  constructor(name = 'self', clock = new FakeClock()) {
    this.hostId = hostIdOf(name);
    this.clock = clock;
    const hosts = new HostRecordStore(() => ({ ok: false, reason: 'not in this test' }));
    const state = createMesh({ self: this.hostId, startIncarnation: 1, catalog: newCatalog(retentionRules), hosts });
    const commit = async (records: readonly CatalogRecord[]): Promise<void> => {
      const { changed, removed } = merge(state.catalog, records, this.clock.nowMs());
      this.committed.push(...records);
      this.catalog.changed([...changed.map(({ key }) => key), ...removed]);
    };
    this.catalog = new LocalCatalog({ mesh: { state, commit }, recordKinds, clock, log: this.log });
  }

  get log(): Log {
    return { ...silentLog, warn: (_, message) => this.logged.push(message) };
  }

  /** Writes a value as this member. */
  async put(key: string, value: object | undefined): Promise<void> {
    await this.catalog.commit(this.catalog.draft([{ key, value }]));
  }

  /** Merges a record from another member, without validating its value. */
  async receive(key: string, value: object, from = 'other'): Promise<CatalogRecord> {
    const author = hostIdOf(from);
    const stamp = this.clock.nowMs().toString(16).padStart(12, '0');
    const hlc = `${stamp}-0000-${author}` as CatalogRecord['hlc'];
    const record = { key, hlc, author, deleted: false, value: JSON.stringify(value), ancestors: [] };
    await this.catalog.commit([record]);
    return record;
  }
}
