import type { Context } from '../../lib/core/context.ts';
import type { MeshEffect } from './events.ts';
import type { SignedHostRecord } from './records/host-record.ts';
import { compareVersions } from './records/host-records.ts';
import { merge } from './records/merge.ts';
import type { CatalogRecord } from './records/record.ts';
import type { MeshState } from './state.ts';

/** The result of applying data received from another member. */
export interface Applied {
  /** True if the data is at least as new as the local state, and should therefore be forwarded. */
  readonly isCurrent: boolean;
  readonly effects: MeshEffect[];
}

/** Applies a received host record. This host's own record is never overwritten: a newer one is only reported. */
export function applyHostRecord(state: MeshState, record: SignedHostRecord, ctx: Context): Applied {
  const { hostId, incarnation, sequence } = record;
  const held = state.hosts.get(hostId)?.signed;
  if (hostId === state.self) {
    const isAhead = held === undefined || compareVersions(record, held) > 0;
    return { isCurrent: !isAhead, effects: isAhead ? [{ type: 'own-record-ahead', incarnation, sequence }] : [] };
  }
  if (!state.membership.members.has(hostId) && !state.workers.has(hostId)) return { isCurrent: false, effects: [] };
  const outcome = state.hosts.put(record, ctx.nowMs);
  const what = `host ${hostId} ${incarnation}/${sequence}`;
  if (outcome.ok) {
    const { decodeError } = outcome.held;
    const quarantined: MeshEffect[] =
      decodeError === undefined ? [] : [{ type: 'quarantined', what, reason: decodeError }];
    return { isCurrent: true, effects: [{ type: 'deliver-host', record }, ...quarantined] };
  }
  if (outcome.reason !== 'not-newer') {
    return { isCurrent: false, effects: [{ type: 'quarantined', what, reason: outcome.reason }] };
  }
  return { isCurrent: held !== undefined && compareVersions(record, held) === 0, effects: [] };
}

/** Merges local or received records into the catalog. */
export function applyRecords(state: MeshState, records: readonly CatalogRecord[], ctx: Context): Applied {
  const { changed, removed, conflicts, quarantined } = merge(state.catalog, records, ctx.nowMs);
  const isHeld = ({ key, hlc }: CatalogRecord): boolean => state.catalog.records.get(key)?.hlc === hlc;
  return {
    isCurrent: changed.length > 0 || records.some(isHeld),
    effects: [
      ...catalogEffects(changed, removed),
      ...conflicts.map((conflict): MeshEffect => ({ type: 'conflict', ...conflict })),
      ...quarantined.map(({ what, reason }): MeshEffect => ({ type: 'quarantined', what, reason })),
    ],
  };
}

/** Returns the effects that persist and announce a catalog change. */
export function catalogEffects(records: readonly CatalogRecord[], removed: readonly string[]): MeshEffect[] {
  if (records.length + removed.length === 0) return [];
  const keys = [...records.map(({ key }) => key), ...removed];
  return [
    { type: 'persist-catalog', records, removed },
    { type: 'catalog-changed', keys },
  ];
}
