import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { Bytes, HostIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { codedDetail } from '../../../protocol/schemas/foundation/message.ts';
import { DigestSchema, RepositoryName } from '../../../protocol/schemas/images/image.ts';
import { defineCall, defineStream, NoFields, QUERY_MS, type ResponseOf } from '../../foundation/mesh/define-call.ts';

/** The maximum number of blobs in one announcement. Longer lists are split across several calls. */
export const ANNOUNCED_MAX = 8_192;
/** The maximum number of blobs in one locate or touch call. */
export const LOCATED_MAX = 1_024;
const HOLDERS_MAX = limits.members;
/** How many trackers a download may skip because their disks are full. */
export const SKIPPED_TRACKERS_MAX = 8;

const size = Bytes;
const Failure = Type.Object({
  code: Type.String({ maxLength: 64 }),
  detail: Type.String({ maxLength: 2_048 }),
  codedDetail,
});
const bits = Type.String({ pattern: '^[A-Za-z0-9+/=]*$', maxLength: limits.pieces });
/** Asks a blob's tracker for peers. A downloading host repeats this every few seconds until it has all pieces. */
export const joinCall = defineCall('images.join', {
  request: Type.Object({
    digest: DigestSchema,
    sizeBytes: size,
    /** Base64 of `PieceSet.bits`. */
    have: bits,
    origin: Type.Optional(RepositoryName),
    /** Trackers to skip because they cannot store the blob. The next member in rank takes over. */
    passedOver: Type.Array(HostIdSchema, { maxItems: SKIPPED_TRACKERS_MAX }),
    /** The members that the sender reaches only through a relay. The tracker returns other holders first. */
    relayed: Type.Optional(Type.Array(HostIdSchema, { maxItems: limits.members })),
  }),
  response: Type.Object({
    peers: Type.Array(HostIdSchema, { maxItems: 64 }),
    /** When to join again, in milliseconds. */
    rejoinMs: Type.Optional(Type.Integer({ minimum: 1_000, maximum: 60_000 })),
    failure: Type.Optional(Failure),
  }),
  // The tracker may also be sending the first copy of every piece, so its responses can take seconds on slow links.
  timeoutMs: 15_000,
});

/** Notifies a blob's tracker that the sender has stopped downloading the blob. */
export const leaveCall = defineCall('images.leave', {
  request: Type.Object({ digest: DigestSchema }),
  response: NoFields,
  timeoutMs: 2_000,
});

/** Announces to a tracker which complete blobs the sender holds. */
export const announceCall = defineCall('images.announce', {
  request: Type.Object({
    held: Type.Array(Type.Object({ digest: DigestSchema, sizeBytes: size, isPinned: Type.Boolean() }), {
      maxItems: ANNOUNCED_MAX,
    }),
    dropped: Type.Array(DigestSchema, { maxItems: ANNOUNCED_MAX }),
    /** If true, `held` is the full list and replaces the sender's earlier announcements to this tracker. */
    isAll: Type.Boolean(),
  }),
  response: NoFields,
  timeoutMs: 3_000,
});

/** Asks a tracker which hosts hold these blobs. */
export const locateCall = defineCall('images.locate', {
  request: Type.Object({ digests: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }) }),
  response: Type.Object({
    blobs: Type.Array(
      Type.Object({
        digest: DigestSchema,
        sizeBytes: size,
        holders: Type.Array(Type.Object({ hostId: HostIdSchema, isPinned: Type.Boolean() }), {
          maxItems: HOLDERS_MAX,
        }),
      }),
      { maxItems: LOCATED_MAX },
    ),
  }),
  timeoutMs: 2_000,
});

/** Asks a host to store a replica of a blob. It responds once the blob is on its disk. */
export const keepCall = defineCall('images.keep', {
  // The request can arrive before the record that makes the blob backup data.
  request: Type.Object({ digest: DigestSchema, sizeBytes: size, isBackup: Type.Optional(Type.Boolean()) }),
  response: NoFields,
  // Callers add the transfer time of the blob.
  timeoutMs: 30_000,
});

/** Asks a host which of these blobs it holds. With `isPromise`, the host also leases them, so that they are not garbage-collected. */
export const touchCall = defineCall('images.touch', {
  request: Type.Object({
    digests: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }),
    isPromise: Type.Boolean(),
  }),
  response: Type.Object({ held: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }) }),
  timeoutMs: 2_000,
});

/** Asks a host which of these blobs it holds, and which of those are pinned. */
export const heldCall = defineCall('images.held', {
  request: Type.Object({ digests: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }) }),
  response: Type.Object({
    held: Type.Array(Type.Object({ digest: DigestSchema, isPinned: Type.Boolean() }), { maxItems: LOCATED_MAX }),
  }),
  timeoutMs: 5_000,
});

/** Asks a host for its blob downloads in progress. */
export const transfersCall = defineCall('images.transfers', {
  request: NoFields,
  response: Type.Object({
    transfers: Type.Array(
      Type.Object({
        digest: DigestSchema,
        sizeBytes: size,
        doneBytes: size,
        bytesPerS: Type.Integer({ minimum: 0 }),
        originBytes: size,
        peers: Type.Array(Type.Object({ hostId: HostIdSchema, doneBytes: size }), { maxItems: 64 }),
      }),
      { maxItems: 256 },
    ),
  }),
  timeoutMs: QUERY_MS,
});

export const TICKETS_MAX = 32;
/** Each proves that a member has allowed this worker to pull one image. */
export const Tickets = Type.Array(Type.String({ maxLength: 1_024 }), { maxItems: TICKETS_MAX });

/** Asks an uplink for the bytes of a blob, from a piece to the end. A private blob has no repository. */
export const readStream = defineStream('images.worker-read', {
  request: Type.Object({
    digest: DigestSchema,
    firstPiece: Type.Integer({ minimum: 0, maximum: limits.pieces }),
    repository: Type.Optional(RepositoryName),
    tickets: Type.Optional(Tickets),
  }),
  timeoutMs: 10_000,
});

export type BlobLocations = ResponseOf<typeof locateCall>['blobs'];
