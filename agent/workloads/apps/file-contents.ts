import { createHash } from 'node:crypto';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { FileDigest } from '../../../protocol/schemas/workloads/file.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { rank } from '../../foundation/mesh/core/rendezvous.ts';
import { defineCall, rawBytes } from '../../foundation/mesh/define-call.ts';
import { readChunks } from './core/file-chunks.ts';
import { appRecords } from './records.ts';

/** The number of members asked per round, in steward order. The app's steward wrote the record and copied it to its successors. */
const MEMBERS_PER_ROUND = 4;
/** The record may still be replicating, so the members are asked several times. */
const ROUNDS = 3;
const PAUSE_MS = 1_000;

/** Identifies a file content of an app. */
const FileName = Type.Object({ stack: Name, app: AppName, sha256: FileDigest });
export type FileName = Type.Static<typeof FileName>;
const getCall = defineCall('files.get', { request: FileName, response: rawBytes, timeoutMs: 2_000 });

const hasDigest = (content: Uint8Array, { sha256 }: FileName): boolean =>
  createHash('sha256').update(content).digest('hex') === sha256;

export interface FileContentsDeps {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly aliveIds: () => readonly HostId[];
  readonly clock: Clock;
}

/** Reads the contents of configuration files from the local catalog, or fetches them from other members. */
export class FileContents {
  readonly #deps: FileContentsDeps;

  constructor(deps: FileContentsDeps) {
    this.#deps = deps;
    deps.calls.serve(getCall, (name) => {
      const content = this.readLocal(name);
      if (content === undefined) throw new ShoalError('not-found', msg('apps.file-not-on-member'));
      return content;
    });
  }

  /** Returns the local copy. If a deletion won a conflict with a write of this content, the copy comes from the conflict history. */
  readLocal(name: FileName): Uint8Array | undefined {
    const { catalog } = this.#deps;
    const chunks = readChunks(name, (key) => (catalog.get(key) ?? catalog.list(historyOf(key))[0])?.value);
    const content = chunks && Buffer.concat(chunks.map(({ value }) => Buffer.from(value.contentBase64, 'base64')));
    return content !== undefined && hasDigest(content, name) ? content : undefined;
  }

  /**
   * Returns the local copy, or fetches the content from another member and verifies its digest.
   *
   * @throws ShoalError not-found if no member returns it in time, or if `signal` is aborted
   */
  async fetch(name: FileName, signal: AbortSignal): Promise<Uint8Array> {
    const { clock } = this.#deps;
    for (let round = 1; ; round++) {
      const content = this.readLocal(name) ?? (await this.#fromOthers(name, signal));
      if (content !== undefined) return content;
      if (round === ROUNDS || signal.aborted) throw new ShoalError('not-found', msg('apps.file-unavailable'));
      await pause(clock, PAUSE_MS * (0.5 + clock.random()), signal);
    }
  }

  async #fromOthers(name: FileName, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { calls, aliveIds } = this.#deps;
    const others = aliveIds().filter((hostId) => hostId !== calls.hostId);
    for (const hostId of rank(appRecords.key(name.stack, name.app), others, MEMBERS_PER_ROUND)) {
      const content = await calls.tryCall(hostId, getCall, name, { signal });
      if (content !== undefined && hasDigest(content, name)) return content;
      if (signal.aborted) break;
    }
    return undefined;
  }
}
