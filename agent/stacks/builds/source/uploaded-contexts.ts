import { randomBytes } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { type Archive, counted, fromArchiveFile } from '../../../foundation/lib/archive-file.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { PrivateBlobs } from '../../../images/blobs/private-blobs.ts';
import type { SizedBlob } from '../../../images/blobs/replication/replication.ts';
import { buildRecords } from '../records.ts';

/** A random prefix. Without it, uploading a copy of an image layer would hide that layer from the registry. */
const SALT_BYTES = 16;
const TICKET_MS = 600_000;
/** How many finished uploads of a stack can be built again. */
const KEPT_PER_STACK = 5;
/** For each stack on this host. */
const PARALLEL_MAX = 8;
/** A part of the uploads that the blob store allows. */
const UPLOADS_MAX = 48;

export interface UploadedContextsDeps extends Pick<CatalogServices, 'catalog' | 'cipher'> {
  readonly privateBlobs: PrivateBlobs;
  readonly clock: Clock;
}

const purposeOf = (stack: string) => `build-context/${stack}`;

/** Stores uploaded build contexts as replicated blobs, so that any host can build them. */
export class UploadedContexts {
  readonly #deps: UploadedContextsDeps;
  readonly #limit = new SharedLimit('build-uploads', UPLOADS_MAX, { hasOuterLimit: true });
  readonly #receiving = new Set<{ readonly stack: string }>();
  #kept: ReadonlyMap<Digest, number> | undefined;

  constructor(deps: UploadedContextsDeps) {
    this.#deps = deps;
    deps.catalog.onChange((keys) => {
      if (keys.some(buildRecords.owns)) this.#kept = undefined;
    });
  }

  /** Returns the sizes of the contexts that builds still need. It is the same map until they change. */
  keptBlobs(): ReadonlyMap<Digest, number> {
    this.#kept ??= contextsToKeep(this.#deps.catalog.list(buildRecords.prefix()).map(({ value }) => value));
    return this.#kept;
  }

  /** Stores a .tar.gz file. Returns a ticket, because a digest would let a caller name any blob of the mesh. */
  async add(stack: string, file: Archive, signal: AbortSignal, tenant?: Tenant): Promise<string> {
    const { privateBlobs, cipher, clock } = this.#deps;
    if ([...this.#receiving].filter((each) => each.stack === stack).length >= PARALLEL_MAX)
      throw new ShoalError('rate-limited', msg('build-source.too-many-uploads', { stack }));
    using _slot = this.#limit.take(tenant);
    const upload = { stack };
    this.#receiving.add(upload);
    try {
      using blob = await privateBlobs.write(withSalt(limited(file)));
      await privateBlobs.replicate(blob, signal);
      return cipher.encrypt(JSON.stringify({ ...blob, expiresAtMs: clock.nowMs() + TICKET_MS }), purposeOf(stack));
    } finally {
      this.#receiving.delete(upload);
    }
  }

  /** Returns the blob of a ticket. @throws ShoalError invalid-request if it has expired or belongs to another stack */
  redeem(stack: string, ticket: string): SizedBlob {
    const { cipher, clock } = this.#deps;
    try {
      const { digest, sizeBytes, expiresAtMs } = JSON.parse(cipher.decrypt(ticket, purposeOf(stack)));
      if (clock.nowMs() < expiresAtMs) return { digest, sizeBytes };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
    }
    const detail = msg('build-source.upload-gone');
    throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/ticket', detail }] });
  }

  /** Fetches a context to this host, and streams it as an uncompressed tar archive. @throws ShoalError */
  async *open({ digest, sizeBytes }: SizedBlob, signal: AbortSignal): Archive {
    try {
      yield* limited(fromArchiveFile(withoutSalt(await this.#deps.privateBlobs.open({ digest, sizeBytes }, signal))));
    } catch (cause) {
      signal.throwIfAborted();
      const code = cause instanceof ShoalError ? cause.code : undefined;
      if (code === 'not-found') throw new ShoalError(code, msg('build-source.upload-gone'), { cause });
      if (code === 'invalid-request') throw new ShoalError(code, msg('build-source.upload-invalid'), { cause });
      throw cause;
    }
  }
}

function contextsToKeep(builds: readonly Build[]): Map<Digest, number> {
  const uploads = builds.flatMap(({ source, ...build }) => (source.type === 'upload' ? { ...build, ...source } : []));
  const kept = [...Map.groupBy(uploads, ({ stack }) => stack).values()].flatMap((all) =>
    all
      .sort((a, b) => b.number - a.number)
      .filter(({ finishedAt }, index) => index < KEPT_PER_STACK || finishedAt === undefined),
  );
  return new Map(kept.map(({ digest, sizeBytes }) => [digest, sizeBytes]));
}

const limited = (archive: Archive): Archive =>
  counted(archive, (bytes) => {
    if (bytes > limits.buildUploadBytes)
      throw new ShoalError(
        'too-large',
        msg('build-source.context-too-large', { max: formatBytes(limits.buildUploadBytes) }),
      );
  });

async function* withSalt(file: Archive): Archive {
  yield randomBytes(SALT_BYTES);
  yield* file;
}

async function* withoutSalt(blob: Archive): Archive {
  let skipBytes = SALT_BYTES;
  for await (const chunk of blob) {
    yield chunk.subarray(skipBytes);
    skipBytes = Math.max(0, skipBytes - chunk.length);
  }
}
