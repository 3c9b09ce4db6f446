import { CopyFacts } from '../../../protocol/schemas/storage/volume.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Controller, Result } from '../../foundation/lib/controllers/controller.ts';
import { ignore } from '../../foundation/mesh/byte-streams.ts';
import { jsonCodec } from '../../foundation/mesh/codec/json.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { VolumesContext } from './context.ts';
import { type LocalCopies, suffixedNameOf } from './local-copies.ts';
import { copyRecords } from './records.ts';

const PREFIX = 'new-copy/';
/** How long a new Docker volume may lack its record. The steward of its stack may have to be replaced first. */
const GRACE_MS = 120_000;

const copyCodec = jsonCodec(CopyFacts, 'new copy');

/**
 * Removes the empty Docker volumes that this host has created and never recorded, for example because it lost power in between.
 * Docker's volumes cannot be listed safely, so each new copy is on this host's disk until its record exists.
 */
export class UnrecordedCopies {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  /** By the id of the copy. `dueMs` is on the monotonic clock. */
  readonly #pending = new Map<string, { readonly copy: CopyFacts; readonly dueMs: number }>();
  readonly #controller: Controller;

  constructor(context: VolumesContext, copies: LocalCopies) {
    this.#context = context;
    this.#copies = copies;
    const ifPending = (key: string) =>
      key
        .split('/')
        .slice(-1)
        .filter((id) => this.#pending.has(id));
    this.#controller = context.controllers.define({
      name: 'unrecorded-copies',
      watches: [watchRecords(context.catalog, [copyRecords], ifPending)],
      keys: () => this.#pending.keys(),
      requires: ['synced'],
      reconcile: (id, signal) => this.#reconcile(id, signal),
    });
  }

  async init(): Promise<void> {
    for await (const [, value] of this.#context.store.entries(PREFIX))
      this.#startGrace(copyCodec.decode(value) as CopyFacts);
  }

  /** Call this before the Docker volume is created. A full disk does not keep a replica from starting. */
  async add(copy: CopyFacts): Promise<void> {
    await this.#context.store
      .write([{ type: 'put', key: PREFIX + copy.id, value: copyCodec.encode(copy) }])
      .catch(ignore);
    this.#startGrace(copy);
    this.#controller.wake(copy.id, GRACE_MS);
  }

  #startGrace(copy: CopyFacts): Result {
    this.#pending.set(copy.id, { copy, dueMs: this.#context.clock.monotonicMs() + GRACE_MS });
    return { requeueAfterMs: GRACE_MS };
  }

  async #reconcile(id: string, signal: AbortSignal): Promise<Result> {
    const { store, clock, view } = this.#context;
    const { copy, dueMs = 0 } = this.#pending.get(id) ?? {};
    if (copy === undefined) return;
    if (!this.#isRecorded(copy)) {
      if (clock.monotonicMs() < dueMs) return { requeueAfterMs: dueMs - clock.monotonicMs() };
      // A worker that is cut off does not see what members have recorded.
      if (view.stewardOf('') === undefined) return this.#startGrace(copy);
      const failure = await failureOf(
        this.#copies.exclusively(copy.stack, [copy.volume], () => this.#remove(copy, signal)),
      );
      if (failure !== undefined) return this.#startGrace(copy);
    }
    await store.write([{ type: 'del', key: PREFIX + id }]).catch(ignore);
    this.#pending.delete(id);
  }

  /** Its stack may have been renamed. */
  #isRecorded({ id }: CopyFacts): boolean {
    return this.#context.catalog.keys(copyRecords.prefix()).some((key) => key.endsWith(`/${id}`));
  }

  async #remove(copy: CopyFacts, signal: AbortSignal): Promise<void> {
    const { engine, volumeFiles, log } = this.#context;
    for (const dockerName of [copy.dockerName, suffixedNameOf(copy)]) {
      if (!(await this.#copies.exists({ ...copy, dockerName }, signal))) continue;
      const isUsed = (await this.#copies.users([{ dockerName }], signal)).length > 0;
      if (isUsed || !(await volumeFiles.measure(dockerName, signal)).isEmpty || this.#isRecorded(copy)) return;
      await engine.removeVolume(dockerName, signal);
      return log.info({ dockerName }, 'deleted an empty Docker volume that was never recorded');
    }
  }
}
