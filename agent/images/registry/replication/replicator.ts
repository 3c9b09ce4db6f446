import { isOutageOf, ShoalError } from '../../../../protocol/errors.ts';
import { isRepository, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import {
  type ReplicatedTag,
  type Replication,
  type ReplicationRecord,
  type ReplicationRequest,
  STORAGE_DETAIL_MAX,
} from '../../../../protocol/schemas/images/registry-storage.ts';
import { allowListOf } from '../../../foundation/access/core/allow-lists.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import type { Steward } from '../../../foundation/catalog/steward.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { Controllers, Result } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import type { Blobs } from '../../blobs/blobs.ts';
import type { ReplicationPlatform } from '../api.ts';
import {
  attemptsOf,
  isCopied,
  isSuspended,
  replicationView,
  type TagCopy,
  tagCopiesOf,
  teamOfRepository,
} from '../core/replications.ts';
import { repositoryIn } from '../core/repository-contents.ts';
import { blobsOf } from '../core/sizes.ts';
import { type FetchBlobDeps, fetchBlob } from '../fetch-blob.ts';
import type { ImageMetadata } from '../image-metadata.ts';
import type { PushTarget, RegistryPusher } from '../outbound/outbound.ts';
import { replicatedTagRecords, replicationRecords, repositoryRecords } from '../records.ts';

/** How many repositories a host copies at once. Teams take turns, so a slow target delays only its own team. */
const COPIES_MAX = 4;
const CHECKS_MAX = 4;
/** The number of tags that one run copies or forgets. */
const TAGS_MAX = 32;
const RETRY_FIRST_MS = 5_000;
const RETRY_MAX_MS = 10 * 60_000;
const CHECK_TIMEOUT_MS = 20_000;

interface ReplicatorDeps extends FetchBlobDeps {
  readonly pusher: RegistryPusher;
  readonly blobs: Pick<Blobs, 'touch' | 'readAll'>;
  readonly catalog: Pick<Catalog, 'keys' | 'onChange'>;
  readonly records: CatalogView;
  readonly images: ImageMetadata;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly cipher: SecretCipher;
  readonly controllers: Controllers;
}

type Target = Pick<ReplicationRecord, 'repository' | 'url' | 'targetRepository' | 'username' | 'isTrusted'>;

/** Copies the tags of repositories to other registries, on each repository's steward. */
export class Replicator implements ReplicationPlatform {
  readonly #deps: ReplicatorDeps;
  readonly #copies = new Limiter(COPIES_MAX);
  readonly #checks = new Limiter(CHECKS_MAX, CHECKS_MAX);
  /** By repository: the runs that failed in a row. */
  readonly #failures = new Map<string, number>();

  constructor(deps: ReplicatorDeps) {
    this.#deps = deps;
    const { catalog, records, images } = deps;
    const nameIn = (key: string) => key.slice(replicationRecords.prefix().length);
    deps.controllers.define({
      name: 'image-replication',
      watches: [
        watchRecords(catalog, [replicationRecords], (key) => {
          this.#failures.delete(nameIn(key));
          return [nameIn(key)];
        }),
        (onChange) =>
          images.onChange((name) =>
            onChange(() => (records.get(replicationRecords.key(name)) ? [name] : []), 'record'),
          ),
      ],
      keys: () => [
        ...catalog.keys(replicationRecords.prefix()).map(nameIn),
        ...new Set(catalog.keys(replicatedTagRecords.prefix()).map(repositoryIn)),
      ],
      stewardKey: repositoryRecords.key,
      requires: ['synced', 'resumed'],
      debounceMs: 500,
      concurrency: Number.POSITIVE_INFINITY,
      forget: (repository) => this.#failures.delete(repository),
      reconcile: (repository, signal) =>
        this.#copies.run(() => this.#reconcile(repository, signal), teamOfRepository(records, repository)),
    });
  }

  list(isVisible: (repository: string) => boolean): readonly Replication[] {
    const { records } = this.#deps;
    const visible = records
      .listReadable(replicationRecords.prefix())
      .filter(({ value }) => isVisible(value.repository));
    return visible.map(({ value }) => replicationView(records, value));
  }

  async prepare(
    repository: string,
    { password, ...request }: ReplicationRequest,
    actor: Actor,
    signal: AbortSignal,
  ): Promise<CommandOf<'replication.put'>> {
    const { pusher, cipher, records, clock } = this.#deps;
    if (upstreamOf(repository) !== undefined)
      throw invalid('/replication', msg('storage.replication-of-cache', { repository }));
    if ((request.username === undefined) !== (password === undefined))
      throw invalid(
        password === undefined ? '/replication/password' : '/replication/username',
        msg('images.incomplete-login'),
      );
    if (!isRepository(request.targetRepository) || request.targetRepository.includes(':'))
      throw invalid('/replication/targetRepository', msg('storage.invalid-target', { name: request.targetRepository }));
    const target = this.#targetOf({ repository, ...request, isTrusted: actor.role === 'admin' }, password);
    const check = async (): Promise<void> => {
      const timeout = new AbortController();
      const cancel = clock.after(CHECK_TIMEOUT_MS, () => timeout.abort());
      try {
        await pusher.checkTarget(target, AbortSignal.any([signal, timeout.signal]));
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        const late = msg('registry.upstream-timeout', { resource: request.url, seconds: CHECK_TIMEOUT_MS / 1_000 });
        const reason = timeout.signal.aborted ? late : error.codedMessage;
        throw new ShoalError('invalid-request', msg('storage.target-check-failed', { reason }));
      } finally {
        cancel();
      }
    };
    await this.#checks.run(check, teamOfRepository(records, repository));
    const sealed = password === undefined ? {} : { sealedPassword: cipher.encrypt(password, purposeOf(repository)) };
    return { kind: 'replication.put', repository, ...request, ...sealed };
  }

  #targetOf(
    { repository, url, targetRepository, username, isTrusted }: Target,
    password: string | undefined,
  ): PushTarget {
    const { records } = this.#deps;
    const login = username === undefined || password === undefined ? undefined : { username, password };
    const allowList = allowListOf(records, 'team', teamOfRepository(records, repository));
    return { access: { url, login, isUntrusted: !isTrusted, allowList }, repository: targetRepository };
  }

  async #reconcile(repository: string, signal: AbortSignal): Promise<Result> {
    const { records } = this.#deps;
    signal.throwIfAborted();
    const hasMoreToForget = await this.#forgetRemovedTags(repository);
    const key = replicationRecords.key(repository);
    const record = records.get(key);
    // Tags that have failed come last, and take turns, so that they cannot block the others.
    const turn = this.#failures.get(repository) ?? 0;
    const pending = record === undefined ? [] : tagCopiesOf(records, record).filter((copy) => !isCopied(copy));
    const fresh = pending.filter(({ attempt }) => attempt === undefined);
    const failed = pending.filter(({ attempt }) => attempt !== undefined);
    const queue = [...fresh, ...failed.slice(turn % failed.length), ...failed.slice(0, turn % failed.length)];
    let hasFailed = false;
    let isTargetDown = false;
    for (const copy of queue.slice(0, TAGS_MAX)) {
      if (record === undefined || records.get(key)?.id !== record.id || isSuspended(records, record)) return {};
      const error = await this.#attempt(record, copy, signal);
      hasFailed ||= error !== undefined;
      // The other tags would fail too.
      isTargetDown = isOutageOf('external', error) || error?.code === 'upstream-denied';
      if (isTargetDown) break;
    }
    if (hasFailed) this.#failures.set(repository, turn + 1);
    else this.#failures.delete(repository);
    const hasMore = hasMoreToForget || (hasFailed ? fresh : queue).length > TAGS_MAX;
    if (hasMore && !isTargetDown) return { requeueAfterMs: 0 };
    // A target's failure is shown to its team. It is not a failure of this controller.
    return hasFailed ? { requeueAfterMs: backoffMs(turn + 1, RETRY_FIRST_MS, RETRY_MAX_MS) } : {};
  }

  /** Returns whether records remain to be deleted. */
  async #forgetRemovedTags(repository: string): Promise<boolean> {
    const { records, images, steward } = this.#deps;
    const isReplicated = records.get(replicationRecords.key(repository)) !== undefined;
    const removed = attemptsOf(records, repository).filter(({ tag }) => !isReplicated || !images.tag(repository, tag));
    const writes = removed.map(({ tag }) => ({ key: replicatedTagRecords.key(repository, tag), value: undefined }));
    if (writes.length > 0) await steward.change(repositoryRecords.key(repository), () => writes.slice(0, TAGS_MAX));
    return writes.length > TAGS_MAX;
  }

  /** Copies a tag, records the result, and returns the error if there was one. */
  async #attempt(record: ReplicationRecord, copy: TagCopy, signal: AbortSignal): Promise<ShoalError | undefined> {
    const { steward, events, clock } = this.#deps;
    const { repository, tag, digest } = copy.tag;
    const error = await this.#copy(record, copy, signal).then(
      () => undefined,
      (thrown: unknown) => {
        if (thrown instanceof ShoalError && !signal.aborted) return thrown;
        throw thrown;
      },
    );
    const failure = error && toDetail(error.codedMessage, STORAGE_DETAIL_MAX);
    const failing = failure && copy.attempt;
    if (failing !== undefined && failing.failure?.detail === failure?.detail) return error;
    const value: ReplicatedTag = {
      repository,
      tag,
      digest,
      replicationId: record.id,
      manifestCount: copy.manifests.length,
      at: failing?.at ?? new Date(clock.nowMs()).toISOString(),
      ...(failure && { failure }),
    };
    await steward.change(repositoryRecords.key(repository), () => [
      { key: replicatedTagRecords.key(repository, tag), value },
    ]);
    if (error !== undefined && !this.#failures.has(repository) && failing === undefined) {
      const message = msg('storage.replication-failed', { repository, tag, reason: error.codedMessage });
      events.record({ kind: 'replication.failed', actor: record.updatedBy, message });
    }
    return error;
  }

  async #copy(record: ReplicationRecord, { tag, manifests }: TagCopy, signal: AbortSignal): Promise<void> {
    const { sealedPassword, repository } = record;
    const target = this.#targetOf(
      record,
      sealedPassword && this.#deps.cipher.decrypt(sealedPassword, purposeOf(repository)),
    );
    for (const manifest of manifests)
      await this.#copyManifest(target, manifest, manifest.digest === tag.digest ? tag.tag : manifest.digest, signal);
  }

  /** Sends the manifest's own bytes, so its digest does not change. */
  async #copyManifest(target: PushTarget, manifest: ManifestRecord, reference: string, signal: AbortSignal) {
    const { pusher, blobs } = this.#deps;
    const { repository, digest, mediaType } = manifest;
    if (await pusher.hasManifest(target, reference, digest, signal)) return;
    for (const blob of blobsOf(manifest).filter((each) => each !== manifest)) {
      if (await pusher.hasBlob(target, blob.digest, signal)) continue;
      await fetchBlob(this.#deps, repository, blob, signal);
      await pusher.pushBlob(target, blob, signal);
    }
    await fetchBlob(this.#deps, repository, manifest, signal);
    const bytes = await blobs.readAll(digest, limits.manifestBytes);
    await pusher.pushManifest(target, reference, { digest, mediaType, bytes }, signal);
  }
}

const purposeOf = (repository: string): string => `replication of ${repository}`;

const invalid = (pointer: string, detail: Message): ShoalError =>
  new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer, detail }] });
