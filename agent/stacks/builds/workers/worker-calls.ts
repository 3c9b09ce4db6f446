import Type from 'typebox';
import type { ResolvedRecipe } from '../../../../protocol/detect/detect-recipe.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Bytes, ContainerIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { DigestSchema, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { BuildLimits } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { BodyCodec } from '../../../foundation/mesh/codec/body.ts';
import { encodeJson, jsonCodec } from '../../../foundation/mesh/codec/json.ts';
import { defineStream } from '../../../foundation/mesh/define-call.ts';
import { framed } from '../../../foundation/mesh/frame-stream.ts';
import { gatedCodec } from '../../../foundation/mesh/worker/input-gate.ts';
import { reservationId } from '../../../workloads/placement/auction-codec.ts';

const MESSAGE_BYTES_MAX = 4 * 2 ** 20;

/** Claims a worker's reservation until the stream closes. The member sends a `WorkerJob` and the context, and gets `Report`s. */
export const runStream = defineStream('builds.worker-run', {
  request: Type.Object({ claimId: ContainerIdSchema, reservationId }),
  timeoutMs: 10_000,
  toWorkers: true,
});

/** Reads a layer or the config of an image that a worker has built. */
export const layerStream = defineStream('builds.worker-layer', {
  request: Type.Object({ digest: DigestSchema, sizeBytes: Bytes }),
  timeoutMs: 10_000,
  toWorkers: true,
});

const Base = Type.Object({
  image: Type.String(),
  /** Absent for an image that only Docker engines have. */
  found: Type.Optional(Type.Object({ repository: RepositoryName, digest: DigestSchema, ticket: Type.String() })),
});

/** All that a worker learns about a build, apart from the files of its context. */
const WorkerJob = Type.Object({
  // A resolved recipe may exceed the limits of a stored one.
  recipe: Type.Unsafe<ResolvedRecipe>(Type.Object({ type: Type.Enum(['dockerfile', 'script']) })),
  repository: RepositoryName,
  cacheScope: Type.String(),
  commit: Type.Optional(Type.String()),
  noCache: Type.Boolean(),
  limits: Type.Omit(BuildLimits, ['timeoutMs']),
  isUnconfined: Type.Boolean(),
  allowList: Type.Optional(Type.Array(Type.String())),
  annotations: Type.Record(Type.String(), Type.String()),
  /** In base64, by name. */
  secrets: Type.Record(Type.String(), Type.String()),
  bases: Type.Array(Base),
  frontend: Type.Optional(Base),
});
export type WorkerJob = Type.Static<typeof WorkerJob>;

const longText = Type.String({ maxLength: MESSAGE_BYTES_MAX });

/** A part of the log, or at the end the image's manifest in base64. */
const Report = Type.Union([
  Type.Object({ log: longText }),
  Type.Object({ manifest: longText, mediaType: Type.String({ maxLength: 255 }), hasBaseTrigger: Type.Boolean() }),
]);
export type Report = Type.Static<typeof Report>;

export const encodeMessage = (message: WorkerJob | Report): Buffer => framed(encodeJson(message));

function messageReader<T>(codec: BodyCodec<T>, what: string) {
  return async (reader: ByteReader): Promise<T> => {
    const prefix = await reader.read(4);
    if (prefix.length < 4) throw new ShoalError('host-unreachable', msg('mesh.broken-off'));
    const length = prefix.readUInt32BE();
    if (length > MESSAGE_BYTES_MAX)
      throw new ShoalError('too-large', msg('catalog.payload-invalid', { payload: what }));
    return codec.decode(await reader.read(length));
  };
}

export const readJob = messageReader(jsonCodec(WorkerJob, 'build job') as BodyCodec<WorkerJob>, 'build job');
export const readReport = messageReader(gatedCodec(Report, 'build report'), 'build report');
