import type { HostId } from '../../../../protocol/ids.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { SignedHostRecord } from './records/host-record.ts';
import type { CatalogRecord, Hlc } from './records/record.ts';
import type { SharedVector } from './records/version-vector.ts';
import type { SwarmMessage } from './swarm-messages.ts';

/** A gossiped member status. The higher incarnation wins, then left > dead > suspect > alive. */
export interface LivenessUpdate {
  readonly hostId: HostId;
  readonly status: Liveness;
  readonly incarnation: number;
  /** The reporting member. A suspicion is confirmed only by different accusers. */
  readonly by: HostId;
}

/** One change that is broadcast to all members. */
export type Delta =
  | { readonly kind: 'liveness'; readonly update: LivenessUpdate }
  /** `patch` restores the payload from the host's previous record. See `codec/host-patch.ts`. */
  | { readonly kind: 'host'; readonly record: SignedHostRecord; readonly patch?: Uint8Array | undefined }
  | { readonly kind: 'catalog'; readonly records: readonly CatalogRecord[] };

/** The messages on gossip links. `protocol/proto/gossip.proto` defines their encoding. */
export type GossipMessage =
  // SWIM
  | { readonly type: 'ping'; readonly seq: number; readonly incarnation: number }
  | { readonly type: 'ack'; readonly seq: number; readonly incarnation: number }
  | { readonly type: 'ping-req'; readonly seq: number; readonly target: HostId }
  | { readonly type: 'ping-req-ack'; readonly seq: number; readonly target: HostId; readonly incarnation: number }
  // Plumtree
  | { readonly type: 'delta'; readonly id: string; readonly hops: number; readonly delta: Delta }
  | { readonly type: 'ihave'; readonly ids: readonly string[] }
  | { readonly type: 'graft'; readonly ids: readonly string[] }
  | { readonly type: 'prune' }
  // Anti-entropy
  | {
      readonly type: 'summary';
      readonly liveness: string;
      readonly hosts: string;
      readonly catalog: string;
      readonly isReply: boolean;
      /** The sender's `VersionVector.droppedMs`. */
      readonly droppedMs: number;
      /** Asks for a `catalog-vector`, if the catalogs are equal. */
      readonly wantsVector: boolean;
    }
  | { readonly type: 'liveness-list'; readonly updates: readonly LivenessUpdate[]; readonly isReply: boolean }
  | {
      readonly type: 'host-versions';
      readonly versions: readonly {
        readonly hostId: HostId;
        readonly incarnation: number;
        readonly sequence: number;
      }[];
      readonly isReply: boolean;
    }
  | { readonly type: 'host-records'; readonly records: readonly SignedHostRecord[] }
  /** Hashes of the hash tree buckets that may differ, in ascending bucket order. */
  | { readonly type: 'catalog-buckets'; readonly hashes: readonly { readonly bucket: number; readonly hash: string }[] }
  | {
      readonly type: 'catalog-keys';
      readonly buckets: readonly number[];
      readonly keys: readonly { readonly key: string; readonly hlc: Hlc }[];
      readonly isReply: boolean;
    }
  | { readonly type: 'catalog-want'; readonly keys: readonly string[] }
  | { readonly type: 'catalog-records'; readonly records: readonly CatalogRecord[] }
  /** The sender's version vector. It holds for every member whose catalog has the hash `catalog`. */
  | ({ readonly type: 'catalog-vector'; readonly catalog: string } & SharedVector)
  // Peer-to-peer image transfer
  | SwarmMessage;
