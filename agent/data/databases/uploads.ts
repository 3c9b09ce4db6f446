import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { type Bytes, exchangeBytes, ignore, receiveBytes, sendBytes } from '../../foundation/mesh/byte-streams.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineStream } from '../../foundation/mesh/define-call.ts';
import { stewardKeyOf } from '../../storage/volumes/records.ts';
import { drain } from './byte-streams.ts';

/** Concurrent uploads through one member. */
const UPLOADS_MAX = 16;

const uploadStream = defineStream('databases.upload', {
  request: Type.Object({ operationId: OperationIdSchema }),
  timeoutMs: 30_000,
});

interface UploadsDeps {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'stewardOf'>;
}

/** The place of one import's file. */
export interface Slot {
  file?: Bytes;
  /** Answers the uploader, and frees the slot. */
  close(error?: unknown): void;
}

/** Passes an uploaded file from the member that receives it to the steward that performs the import. */
export class Uploads {
  readonly #deps: UploadsDeps;
  readonly #limit = new SharedLimit('database-dumps', UPLOADS_MAX);
  readonly #slots = new Map<string, (file: Bytes) => Promise<void>>();

  constructor(deps: UploadsDeps) {
    this.#deps = deps;
    deps.calls.serveStream(uploadStream, ({ operationId }) => (stream) => {
      const answer = async function* (uploads: Uploads) {
        await uploads.#deliver(operationId, receiveBytes(stream));
        yield* [];
      };
      void sendBytes(stream.on('error', ignore), answer(this));
    });
  }

  /** Accepts one file for an operation. */
  open(id: string): Slot {
    const answer = Promise.withResolvers<void>();
    answer.promise.catch(ignore);
    const slot: Slot = {
      close: (error) => {
        this.#slots.delete(id);
        if (error === undefined) answer.resolve();
        else answer.reject(error);
      },
    };
    this.#slots.set(id, (file) => {
      slot.file = (async function* () {
        yield* file;
        // The server may need much longer, which the operation shows.
        answer.resolve();
      })();
      return answer.promise;
    });
    return slot;
  }

  /** Resolves when the steward has read the whole file. @throws ShoalError conflict, or why the import has failed */
  async send(stack: string, id: OperationId, body: Bytes, tenant: Tenant, signal: AbortSignal): Promise<void> {
    const file = (async function* () {
      try {
        yield* body;
      } catch (cause) {
        throw new ShoalError('host-unreachable', msg('mesh.broken-off'), { cause });
      }
    })();
    const { calls, view } = this.#deps;
    const steward = view.stewardOf(stewardKeyOf(stack)) ?? calls.hostId;
    const { release } = this.#limit.take(tenant);
    try {
      if (steward === calls.hostId) await this.#deliver(id, file);
      else
        await drain(exchangeBytes(await calls.open(steward, uploadStream, { operationId: id }, signal), file, signal));
    } finally {
      release();
    }
  }

  async #deliver(id: string, file: Bytes): Promise<void> {
    const accept = this.#slots.get(id);
    if (accept === undefined) throw new ShoalError('conflict', msg('databases.not-waiting', { id }));
    this.#slots.delete(id);
    return accept(file);
  }
}
