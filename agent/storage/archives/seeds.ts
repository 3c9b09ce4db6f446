import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { newId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { type SeedEntry, SeedListing, type SeedRecord } from '../../../protocol/schemas/storage/seed.ts';
import { hashSeed, packSeed, type SeedItem, unpackSeed } from '../../../protocol/storage/seed-archive.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { type Archive, counted } from '../../foundation/lib/archive-file.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { currentCopy } from '../volumes/core/copies.ts';
import type { SeedInput } from '../volumes/core/operations.ts';
import type { VolumesServices } from '../volumes/index.ts';
import type { TaskContext } from '../volumes/volume-task.ts';
import type { ArchiveReader } from './archive-reader.ts';
import type { ArchiveStore } from './archive-store.ts';
import { mergeSeed, namesOf, pathsToInspect } from './core/merge-seed.ts';
import { seedsOf } from './core/seeds.ts';
import { seedRecords } from './records.ts';

/** A plan must respond before the CLI gives up, which is after 30 s. */
export const COMPARE_MS = 20_000;
const COMPARES_AT_ONCE = 2;
/** A part of the uploads that the blob store allows. */
const UPLOADS_MAX = 48;

/** `seedId` is the same directory as `listing`, if that is stored already. */
const Request = Type.Object({
  stack: Name,
  volume: VolumeName,
  listing: SeedListing,
  seedId: Type.Optional(Type.String({ maxLength: 64 })),
});
type Request = Type.Static<typeof Request>;
const names = Type.Array(Type.String({ maxLength: 256 }), { maxItems: 16 });
const Comparison = Type.Object({ conflicts: names, written: names, removed: names });
type Comparison = Type.Static<typeof Comparison>;
const compareCall = defineCall('seeds.compare', { request: Request, response: Comparison, timeoutMs: COMPARE_MS });

interface Target {
  readonly stack: string;
  readonly volume: string;
  readonly id: string;
}

export interface SeedsDeps
  extends Pick<AccessServices, 'access'>,
    Pick<CatalogServices, 'catalog' | 'runner'>,
    Pick<VolumesServices, 'dataHosts'> {
  readonly archiveStore: ArchiveStore;
  readonly archiveReader: ArchiveReader;
  readonly clock: Clock;
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'taskHostOf'>;
}

/** Copies the changes in a stack's directory to its volume. Each version of the directory is a seed. */
export class Seeds {
  readonly #deps: SeedsDeps;
  readonly #uploads = new SharedLimit('seed-uploads', UPLOADS_MAX, { hasOuterLimit: true });
  readonly #compares = new Limiter(COMPARES_AT_ONCE);

  constructor(deps: SeedsDeps) {
    this.#deps = deps;
    deps.calls.serve(compareCall, (request, { signal }) =>
      this.#compares.run(() => this.#compareHere(request, signal)),
    );
  }

  /** Stores a tar archive as a seed, and returns its id. */
  async add(stack: string, volume: string, tar: Archive, actor: Actor, signal: AbortSignal): Promise<string> {
    const { access, archiveStore, runner, clock } = this.#deps;
    using _slot = this.#uploads.take(access.tenantOf(actor, stack));
    const stored = await archiveStore.write(tar, { stack, account: 'quota', signal });
    const id = newId('seed', clock.nowMs(), () => clock.random());
    const record = { id, stack, volume, createdAt: new Date(clock.nowMs()).toISOString(), ...stored };
    await runner.run({ kind: 'seed.add', stack, record }, { actor, signal });
    return id;
  }

  /** Streams the tar archive of a seed. @throws ShoalError not-found */
  open(stack: string, id: string, signal: AbortSignal): Archive {
    return this.#deps.archiveReader.open(this.#find(stack, id).archive, signal);
  }

  /** Performs a `volume-seed` operation. */
  async copy(task: TaskContext<SeedInput>): Promise<void> {
    const { operation, volume, signal, report } = task;
    const { seed: id, mode, digest } = operation.input;
    const target = { stack: operation.stack, volume, id };
    if (mode !== 'create') {
      await this.#update(target, mode === 'overwrite', task);
      return this.#markCurrent(target, digest);
    }
    report({ totalBytes: this.#find(target.stack, id).sizeBytes });
    await task.replaceCopy(async (dockerName) => {
      const tar = counted(this.open(target.stack, id, signal), (bytes) => report({ bytes }));
      await task.host.volumeFiles.extract(dockerName, tar, signal);
      await this.#markCurrent(target, digest);
    });
  }

  #find(stack: string, id: string): SeedRecord {
    const record = this.#deps.catalog.get(seedRecords.key(stack, id))?.value;
    if (record === undefined) throw new ShoalError('not-found', msg('archives.seed-not-found', { stack, id }));
    return record;
  }

  /** Asks the volume's host what an update would do, and returns the first names of each kind. */
  async compare(hostId: HostId, request: Request, signal: AbortSignal): Promise<Comparison> {
    const { calls, view } = this.#deps;
    return calls.call(view.taskHostOf(hostId, calls.hostId), compareCall, request, { signal });
  }

  async #compareHere({ stack, volume, listing, seedId }: Request, signal: AbortSignal): Promise<Comparison> {
    const { catalog, calls, view, dataHosts } = this.#deps;
    const records = catalogViewOf(catalog);
    const copy = currentCopy(records, stack, volume);
    if (copy === undefined || view.taskHostOf(copy.hostId, calls.hostId) !== calls.hostId)
      throw new ShoalError('conflict', msg('volumes.not-here', { volume: `${stack}/${volume}` }));
    const base = await this.#entriesOf(stack, seedsOf(records, stack, volume)[0]?.id, signal);
    const next = seedId
      ? await this.#entriesOf(stack, seedId, signal)
      : [...(listing.isComplete ? [] : base), ...listing.entries];
    const live = await dataHosts
      .of(copy.hostId)
      .volumeFiles.inspect(copy.dockerName, pathsToInspect(base, next), signal);
    const { conflicts, written, removed } = mergeSeed({ base, next, live });
    return {
      conflicts: namesOf(conflicts),
      written: namesOf(written.map(({ path }) => path)),
      removed: namesOf(removed),
    };
  }

  /** Updates the current copy. @throws ShoalError conflict, before it writes anything, if the app has changed the user's files */
  async #update({ stack, volume, id }: Target, overwrites: boolean, task: TaskContext): Promise<void> {
    const { catalog } = this.#deps;
    const { signal } = task;
    const { volumeFiles } = task.host;
    const baseId = seedsOf(catalogViewOf(catalog), stack, volume)[0]?.id;
    if (baseId === id && !overwrites) return;
    const dockerName = await task.currentCopy();
    const base = await this.#entriesOf(stack, baseId, signal);
    const next = await this.#entriesOf(stack, id, signal);
    const check = async () => {
      const live = await volumeFiles.inspect(dockerName, pathsToInspect(base, next), signal);
      const merge = mergeSeed({ base, next, live }, overwrites);
      if (overwrites || merge.conflicts.length === 0) return { ...merge, live };
      throw new ShoalError(
        'conflict',
        msg('archives.seed-conflict', { volume: `${stack}/${volume}`, names: namesOf(merge.conflicts) }),
      );
    };
    const { written, removed, emptied } = await check();
    if (written.length + removed.length + emptied.length === 0) return;
    // A database may write its files only when it stops, so the check that counts comes after that.
    await task.whileWritersStopped(async () => {
      const merge = await check();
      const archive = this.open(stack, id, signal);
      const entries = [...merge.live.filter(({ kind }) => kind === 'directory'), ...merge.written];
      await volumeFiles.update(dockerName, merge, packSeed(selected(unpackSeed(archive), entries)), signal);
    });
  }

  /** Records that a seed is what the user has supplied last. */
  async #markCurrent({ stack, volume, id }: Target, digest: string | undefined): Promise<void> {
    const { catalog } = this.#deps;
    const records = catalogViewOf(catalog);
    const key = seedRecords.key(stack, id);
    const record = records.get(key);
    const sequence = (seedsOf(records, stack, volume)[0]?.sequence ?? 0) + 1;
    if (record === undefined || digest === undefined) return;
    // As a follow-up, it cannot bring back a seed that another member has deleted.
    const value = { ...record, copied: { digest, sequence } };
    await catalog.commit(catalog.draft([{ key, value, isFollowUp: true }]));
  }

  async #entriesOf(stack: string, id: string | undefined, signal: AbortSignal): Promise<SeedEntry[]> {
    if (id === undefined) return [];
    const archive = this.open(stack, id, signal);
    return hashSeed(unpackSeed(counted(archive, () => signal.throwIfAborted())));
  }
}

/** The files get the current time, so that caches also notice a rollback. */
async function* selected(items: AsyncIterable<SeedItem>, entries: readonly SeedEntry[]): AsyncGenerator<SeedItem> {
  const byPath = new Map(entries.map((entry) => [entry.path, entry]));
  for await (const item of items) {
    const entry = byPath.get(item.entry.path);
    if (entry !== undefined) yield { entry, body: item.body };
  }
}
