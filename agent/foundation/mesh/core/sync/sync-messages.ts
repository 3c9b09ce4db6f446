import type { HostId } from '../../../../../protocol/ids.ts';
import type { GossipMessage, LivenessUpdate } from '../messages.ts';
import type { CatalogState } from '../records/catalog.ts';
import type { SignedHostRecord } from '../records/host-record.ts';
import type { HostRecordStore } from '../records/host-records.ts';
import type { CatalogRecord } from '../records/record.ts';
import type { SharedVector } from '../records/version-vector.ts';

const syncTypes = [
  'summary',
  'liveness-list',
  'host-versions',
  'host-records',
  'catalog-buckets',
  'catalog-keys',
  'catalog-want',
  'catalog-records',
  'catalog-vector',
] as const satisfies readonly GossipMessage['type'][];

/** The anti-entropy messages. */
export type SyncMessage = Extract<GossipMessage, { type: (typeof syncTypes)[number] }>;

const isOneOf = <T extends string>(texts: readonly T[], text: string): text is T => texts.some((one) => one === text);

export const isSyncMessage = (message: GossipMessage): message is SyncMessage => isOneOf(syncTypes, message.type);

/** The local state that anti-entropy compares. It is only read, never changed. */
export interface SyncView {
  readonly catalog: CatalogState;
  readonly hosts: HostRecordStore;
  readonly liveness: { livenessHash(): string; livenessList(): readonly LivenessUpdate[] };
}

export type SyncEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: SyncMessage }
  | { readonly type: 'apply-catalog'; readonly from: HostId; readonly records: readonly CatalogRecord[] }
  /** The vector of a peer whose catalog is equal to this member's. */
  | { readonly type: 'apply-vector'; readonly from: HostId; readonly vector: SharedVector }
  /** The mesh core checks the version and the membership of each record. */
  | { readonly type: 'apply-hosts'; readonly from: HostId; readonly records: readonly SignedHostRecord[] }
  | { readonly type: 'apply-liveness'; readonly from: HostId; readonly updates: readonly LivenessUpdate[] };
