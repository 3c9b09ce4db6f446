import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import { Bytes, HostIdSchema } from '../../protocol/schemas/common.ts';
import { DigestSchema, ManifestRecord, RepositoryName } from '../../protocol/schemas/image.ts';
import { codedDetail } from '../../protocol/schemas/message.ts';
import { CatalogRecordSchema, decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { Clock } from '../lib/clock.ts';
import type { Transport } from '../mesh/transport.ts';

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
/** A tag or a digest. The handler validates the format. */
const Reference = Type.String({ minLength: 1, maxLength: 160 });
/** The sender's catalog records of a tag and its manifest, including tombstones. */
const ReferenceRecords = Type.Optional(Type.Array(CatalogRecordSchema, { maxItems: 2 }));

const bodies = {
  /** Asks a blob's tracker for peers. A downloading host repeats this every few seconds until it has all pieces. */
  'images.join': {
    request: Type.Object({
      digest: DigestSchema,
      sizeBytes: size,
      /** Base64 of `PieceSet.bits`. */
      have: bits,
      origin: Type.Optional(RepositoryName),
      /** Trackers to skip because they cannot store the blob. The next member in rank takes over. Older agents omit this. */
      passedOver: Type.Optional(Type.Array(HostIdSchema, { maxItems: SKIPPED_TRACKERS_MAX })),
    }),
    reply: Type.Object({
      peers: Type.Array(HostIdSchema, { maxItems: 64 }),
      /** When to join again, in milliseconds. Older agents omit this. */
      rejoinMs: Type.Optional(Type.Integer({ minimum: 1_000, maximum: 60_000 })),
      failure: Type.Optional(Failure),
    }),
  },
  /** Notifies a blob's tracker that the sender has stopped downloading the blob. */
  'images.leave': { request: Type.Object({ digest: DigestSchema }), reply: Type.Object({}) },
  /** Announces to a tracker which complete blobs the sender holds. */
  'images.announce': {
    request: Type.Object({
      held: Type.Array(Type.Object({ digest: DigestSchema, sizeBytes: size, isPinned: Type.Boolean() }), {
        maxItems: ANNOUNCED_MAX,
      }),
      dropped: Type.Array(DigestSchema, { maxItems: ANNOUNCED_MAX }),
      /** If true, `held` is the full list and replaces the sender's earlier announcements to this tracker. */
      isAll: Type.Boolean(),
    }),
    reply: Type.Object({}),
  },
  /** Asks a tracker which hosts hold these blobs. */
  'images.locate': {
    request: Type.Object({ digests: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }) }),
    reply: Type.Object({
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
  },
  /** Asks a host to store a replica of a blob. It responds once the blob is on its disk. */
  'images.keep': {
    request: Type.Object({ digest: DigestSchema, sizeBytes: size }),
    reply: Type.Object({}),
  },
  /** Asks a host which of these blobs it holds. With `isPromise`, the host also leases them, so that they are not garbage-collected. */
  'images.touch': {
    request: Type.Object({
      digests: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }),
      isPromise: Type.Boolean(),
    }),
    reply: Type.Object({ held: Type.Array(DigestSchema, { maxItems: LOCATED_MAX }) }),
  },
  /** Asks a repository's steward to resolve a tag or digest to a manifest. */
  'images.resolve': {
    request: Type.Object({
      repository: RepositoryName,
      reference: Reference,
      /** Fetch the manifest from the upstream again, because no member can provide its content. */
      refetch: Type.Boolean(),
      known: ReferenceRecords,
    }),
    reply: Type.Object({ record: Type.Union([ManifestRecord, Type.Null()]), known: ReferenceRecords }),
  },
  /** Asks a host for its blob downloads in progress. */
  'images.transfers': {
    request: Type.Object({}),
    reply: Type.Object({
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
  },
} as const;

type Bodies = typeof bodies;
export type ImageMethod = keyof Bodies;
export type RequestOf<M extends ImageMethod> = Type.Static<Bodies[M]['request']>;
export type ReplyOf<M extends ImageMethod> = Type.Static<Bodies[M]['reply']>;

const compiled = Object.fromEntries(
  Object.entries(bodies).map(([method, { request, reply }]) => [
    method,
    { request: Compile(request), reply: Compile(reply) },
  ]),
);

const check = (method: ImageMethod, side: 'request' | 'reply') => (value: unknown) =>
  compiled[method]?.[side].Check(value) ?? false;

export interface CallOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

export type ImageHandler<M extends ImageMethod> = (
  from: HostId,
  request: RequestOf<M>,
  signal: AbortSignal,
) => Promise<ReplyOf<M>>;

/** Typed, validated calls between the images modules of two agents. A call to this host goes directly to the handler. */
export class ImageCalls {
  readonly #transport: Pick<Transport, 'hostId' | 'call' | 'handle'>;
  readonly #clock: Clock;
  readonly #localHandlers = new Map<ImageMethod, (request: unknown, signal: AbortSignal) => Promise<unknown>>();

  constructor(transport: Pick<Transport, 'hostId' | 'call' | 'handle'>, clock: Clock) {
    this.#transport = transport;
    this.#clock = clock;
  }

  handle<M extends ImageMethod>(method: M, handler: ImageHandler<M>): void {
    const { hostId } = this.#transport;
    this.#localHandlers.set(method, (request, signal) => handler(hostId, request as RequestOf<M>, signal));
    this.#transport.handle(method, async (from, body, signal) => {
      const request = decodeJson<RequestOf<M>>(body, check(method, 'request'), method);
      return encodeJson(await handler(from, request, signal));
    });
  }

  /** @throws ShoalError the errors of `Transport.call`, or the error that the handler threw */
  async call<M extends ImageMethod>(
    to: HostId,
    method: M,
    request: RequestOf<M>,
    options: CallOptions,
  ): Promise<ReplyOf<M>> {
    const local = to === this.#transport.hostId ? this.#localHandlers.get(method) : undefined;
    if (local !== undefined)
      return (await this.#withTimeout(options, (signal) => local(request, signal))) as ReplyOf<M>;
    const reply = await this.#transport.call(to, method, encodeJson(request), options);
    return decodeJson<ReplyOf<M>>(reply, check(method, 'reply'), method);
  }

  async #withTimeout<T>({ timeoutMs, signal }: CallOptions, task: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const timeout = new AbortController();
    const cancel = this.#clock.after(timeoutMs, () =>
      timeout.abort(new ShoalError('timeout', msg('images.local-call-timeout', { seconds: timeoutMs / 1_000 }))),
    );
    try {
      return await task(signal === undefined ? timeout.signal : AbortSignal.any([signal, timeout.signal]));
    } finally {
      cancel();
    }
  }
}

export type BlobLocations = ReplyOf<'images.locate'>['blobs'];
