import type { HostId } from '../../../../protocol/ids.ts';
import type { LivenessChange } from './membership/state.ts';
import type { GossipMessage } from './messages.ts';
import type { CatalogState } from './records/catalog.ts';
import type { SignedHostRecord } from './records/host-record.ts';
import type { HostRecordStore } from './records/host-records.ts';
import type { Conflict } from './records/merge.ts';
import type { CatalogRecord } from './records/record.ts';

export interface MeshOptions {
  readonly self: HostId;
  /**
   * Must be higher than in every previous run of this agent. The wall clock in milliseconds works unless it was set
   * back. A value that is too low corrects itself through refutation, but that takes a few seconds.
   */
  readonly startIncarnation: number;
  /** The catalog as loaded from disk. From now on, only the mesh core may change it. */
  readonly catalog: CatalogState;
  readonly hosts: HostRecordStore;
}

export type MeshEvent =
  /** Sent every `TICK_MS`. */
  | { readonly type: 'tick' }
  /** The caller must have verified the signatures of the host records in it (see `hostRecordsIn`), which is async. */
  | { readonly type: 'message'; readonly from: HostId; readonly message: GossipMessage }
  | { readonly type: 'link'; readonly peer: HostId; readonly state: 'up' | 'down' }
  /** All members that are admitted and not evicted. Sent whenever that set changes. */
  | {
      readonly type: 'members';
      readonly members: readonly { readonly hostId: HostId }[];
      readonly workers?: readonly HostId[];
    }
  /** A worker's record, which its uplink has verified. */
  | { readonly type: 'publish-worker'; readonly record: SignedHostRecord; readonly patch?: Uint8Array | undefined }
  /** A new version of this host's own record. */
  | { readonly type: 'publish-host'; readonly record: SignedHostRecord; readonly patch?: Uint8Array | undefined }
  /** Records that this member wrote, or stores on behalf of another member. */
  | { readonly type: 'publish-catalog'; readonly records: readonly CatalogRecord[] }
  | { readonly type: 'leave' };

export type MeshEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: GossipMessage }
  /** The links to keep open. */
  | { readonly type: 'keep'; readonly peers: readonly HostId[] }
  /** A new record from another host. It is already in the host record store. */
  | { readonly type: 'deliver-host'; readonly record: SignedHostRecord }
  /** Another member has a newer record of this host than the host itself. The next record must exceed this version. */
  | { readonly type: 'own-record-ahead'; readonly incarnation: number; readonly sequence: number }
  /** Changes to write to disk in one batch. They are already applied to the in-memory catalog. */
  | {
      readonly type: 'persist-catalog';
      readonly records: readonly CatalogRecord[];
      /** Keys to delete. */
      readonly removed: readonly string[];
    }
  /** The catalog's version vector has advanced. */
  | { readonly type: 'vector-changed' }
  | { readonly type: 'catalog-changed'; readonly keys: readonly string[] }
  /** Two writes to a key were concurrent. The losing version is kept in the key's history. */
  | ({ readonly type: 'conflict' } & Conflict)
  | { readonly type: 'quarantined'; readonly what: string; readonly reason: string }
  | ({ readonly type: 'liveness-changed' } & LivenessChange)
  | { readonly type: 'isolated-changed'; readonly isIsolated: boolean };
