import { limits } from '../../../../../protocol/limits.ts';
import { imageOperationKinds } from '../../../../../protocol/schemas/images/image-requests.ts';
import type { SharedLimitName } from '../../../../../protocol/schemas/tenancy/shared-limit.ts';
import { DEFAULT_NETWORK_RANGE, networkLimits } from '../../../../../protocol/schemas/traffic/network.ts';
import { routeLimits } from '../../../../../protocol/schemas/traffic/route.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { senderIn } from '../../../../foundation/catalog/records.ts';
import { networkSettingsRecord } from '../../../../foundation/hosts/records.ts';
import { BULK_SHARE } from '../../../../foundation/mesh/core/records/capacity.ts';
import type { Footprint } from '../../../../foundation/mesh/core/records/footprint.ts';
import { kindOf } from '../../../../foundation/mesh/core/records/key-index.ts';
import { addressesOfRange, parseRange } from '../../../../traffic/ingress/floating/core/range.ts';
import { floatingRangeRecord } from '../../../../traffic/ingress/floating/records.ts';
import { appAddressCountOf } from '../../../../traffic/network/core/address-plan.ts';
import { type Account, accountOf, type Fields, keysIn } from './accounts.ts';

const HISTORY_KINDS = ['operations', 'idempotency'];

interface LimitDefinition {
  readonly capacity: number | ((view: CatalogView) => number);
  readonly unit?: 'bytes';
  /** Nothing stops admins and controllers at the capacity, so each holder has a minimum share. */
  readonly canOverfill?: true;
  /** The first segments of the keys that count. Default: all. */
  readonly kinds?: readonly string[];
  readonly counts?: (fields: () => Fields, record: Footprint) => boolean;
  /** How many items one record counts as. Default: 1. */
  readonly itemsOf?: (fields: Fields) => number;
}

/** A schedule adds runs without a command, so a job counts with all the runs that it may have. */
const runsOfJob = ({ history, cron }: Fields): number =>
  (typeof history === 'number' ? history : limits.runHistory) +
  ((cron as Fields | undefined)?.overlap === 'allow' ? limits.activeRunsPerJob : 0);

/** The size of each limit, and the live records that use it. */
export const limitDefinitions: Readonly<Record<SharedLimitName, LimitDefinition>> = {
  'catalog-memory': {
    capacity: limits.catalogMemoryBytes * BULK_SHARE,
    unit: 'bytes',
    counts: (_, { isOnDisk }) => !isOnDisk,
  },
  'catalog-disk': {
    capacity: limits.catalogDiskBytes * BULK_SHARE,
    unit: 'bytes',
    counts: (_, { isOnDisk }) => isOnDisk,
  },
  'catalog-records': { capacity: (limits.catalogRecords - limits.tombstones) * BULK_SHARE },
  'request-history': { capacity: limits.requestHistoryBytes, canOverfill: true, unit: 'bytes', kinds: HISTORY_KINDS },
  'job-runs': {
    capacity: limits.jobRuns,
    canOverfill: true,
    kinds: ['apps'],
    counts: (fields) => fields().mode === 'job' || fields().mode === 'cron',
    itemsOf: runsOfJob,
  },
  // The ledger counts these by time.
  deletions: { capacity: limits.tombstones, canOverfill: true, kinds: [] },
  'deleted-values': { capacity: limits.deletedValueBytes, canOverfill: true, unit: 'bytes', kinds: ['deleted'] },
  events: { capacity: limits.events, kinds: ['events'] },
  stacks: { capacity: limits.stacks, kinds: ['stacks'] },
  clusters: { capacity: limits.clusters, kinds: ['clusters'] },
  networks: { capacity: networkLimits.networks, kinds: ['networks'] },
  routes: { capacity: routeLimits.routes, kinds: ['routes'] },
  // Every app gets an address, but only after its command was accepted.
  'app-addresses': {
    capacity: (view) => appAddressCountOf(view.get(networkSettingsRecord.key())?.range ?? DEFAULT_NETWORK_RANGE),
    kinds: ['apps'],
  },
  'floating-addresses': {
    capacity: (view) => addressesOfRange(parseRange(view.get(floatingRangeRecord.key())?.range ?? '')).length,
    kinds: ['floating'],
  },
  namespaces: { capacity: limits.namespaces, kinds: ['namespaces'] },
  repositories: { capacity: limits.repositories, kinds: ['repositories'] },
  'image-operations': {
    capacity: limits.imageOperations,
    kinds: ['operations'],
    counts: (fields) => fields().state === 'running' && imageOperationKinds.includes(fields().kind),
  },
  users: { capacity: limits.users, kinds: ['users'] },
  'personal-tokens': {
    capacity: limits.accessTokens,
    kinds: ['accesstokens'],
    counts: (fields) => fields().type === 'personal',
  },
  robots: { capacity: limits.accessTokens, kinds: ['accesstokens'], counts: (fields) => fields().type === 'robot' },
};

const allDefinitions = Object.entries(limitDefinitions) as [SharedLimitName, LimitDefinition][];

export function capacityOf(view: CatalogView, limit: SharedLimitName): number {
  const { capacity } = limitDefinitions[limit];
  return Math.floor(typeof capacity === 'number' ? capacity : capacity(view));
}

/** What a record uses of one limit. */
export interface Charge {
  readonly limit: SharedLimitName;
  readonly amount: number;
  readonly account: Account | undefined;
  /** The actor whose request this is. It uses that actor's own share, besides the account's. */
  readonly sender?: string | undefined;
}

/** Checks whether a limit is one that records of every kind use. */
export const isSizeLimit = (limit: SharedLimitName): boolean => limit.startsWith('catalog-') || limit === 'deletions';

/** Checks whether a record is an operation or a stored response. */
export const isHistory = ({ key }: { readonly key: string }): boolean => HISTORY_KINDS.includes(kindOf(key));

/** The limits that requests use. Everything else belongs to a team, regardless of its creator. */
export const isRequestLimit = (limit: SharedLimitName): boolean =>
  limit === 'request-history' || limit === 'image-operations';

/** Returns what a live record uses, or with the sign -1, what its removal frees. Only some kinds are parsed. */
export function chargesOf(record: Footprint | undefined, sign: 1 | -1 = 1): Charge[] {
  if (record === undefined) return [];
  let parsed: Fields | undefined;
  const fields = (): Fields => {
    parsed ??= JSON.parse(record.value ?? '{}') as Fields;
    return parsed;
  };
  const senderOf = ({ actor }: Fields) => (typeof actor === 'string' ? actor : senderIn(keysIn(fields())));
  const kind = kindOf(record.key);
  const account = accountOf(record.key, fields);
  return allDefinitions
    .filter(([, { kinds, counts }]) => (kinds?.includes(kind) ?? true) && (counts?.(fields, record) ?? true))
    .map(([limit, { unit, itemsOf }]) => ({
      limit,
      account,
      amount: sign * (unit === 'bytes' ? record.sizeBytes : (itemsOf?.(fields()) ?? 1)),
      sender: isRequestLimit(limit) ? senderOf(fields()) : undefined,
    }));
}
