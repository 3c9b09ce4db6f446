import { withoutUndefined } from '../../../../../protocol/foundation/setting-reader.ts';

/** A copy without a `state`, which followed from these fields. Its other fields have not changed. */
export interface OldCopy {
  readonly stack: string;
  readonly volume: string;
  readonly id: string;
  /** 0 unless it is or was current. */
  readonly generation: number;
  readonly expiresAt?: string | undefined;
  readonly wasCurrent?: boolean;
  readonly handover?: string;
  readonly standby?: { readonly isRetired?: boolean };
  readonly isDisposable?: boolean;
  readonly keptSince?: string;
  readonly awaited?: object;
  readonly standbyProblem?: object;
  readonly staleStandbyAt?: string;
}

/** The fields of a converted copy that the steps read. */
export interface Copy extends Pick<OldCopy, 'stack' | 'volume' | 'id' | 'expiresAt' | 'isDisposable'> {
  readonly state: 'filling' | 'standby' | 'active' | 'retired' | 'deleted';
  readonly generation?: number;
  readonly labelId?: string;
}

export const isOldCopy = (value: object): value is OldCopy =>
  !('state' in value) &&
  Number.isInteger(Reflect.get(value, 'generation')) &&
  ['stack', 'volume', 'id'].every((field) => typeof Reflect.get(value, field) === 'string');

/** Gives a copy its state. One that was replaced without an expiry, as by a failover, stays active, and so is a second history. */
export function convertCopy(old: OldCopy): Copy {
  const { generation, expiresAt, wasCurrent, handover, standby, isDisposable, keptSince, awaited, ...rest } = old;
  const { standbyProblem, staleStandbyAt, ...facts } = rest;
  const inState = (state: Copy['state'], fields: object): Copy => ({ ...facts, state, ...withoutUndefined(fields) });
  if (generation > 0 && expiresAt !== undefined) return inState('retired', { generation, expiresAt });
  if (generation > 0)
    return inState('active', { generation, isDisposable, keptSince, awaited, standbyProblem, staleStandbyAt });
  if (expiresAt !== undefined) return inState('deleted', { wasCurrent: wasCurrent || undefined });
  if (standby === undefined) return inState('filling', { handover });
  const { isRetired, ...progress } = standby;
  return isRetired ? inState('retired', {}) : inState('standby', { standby: progress, standbyProblem, staleStandbyAt });
}
