import { UNLISTED_VOLUMES_MAX, type UnlistedVolumes } from '../../../protocol/schemas/storage/unlisted-volume.ts';
import { CopyFacts } from '../../../protocol/schemas/storage/volume.ts';
import { ifReadable } from '../../foundation/catalog/core/reading.ts';
import type { Controller, Result } from '../../foundation/lib/controllers/controller.ts';
import { ignore } from '../../foundation/mesh/byte-streams.ts';
import { jsonCodec } from '../../foundation/mesh/codec/json.ts';
import { pollIfTemporary, type VolumesContext } from './context.ts';
import { isSameDockerVolume } from './core/old-copies.ts';
import { type LocalCopies, plainNameOf, suffixedNameOf } from './local-copies.ts';
import { copyRecords } from './records.ts';

const PREFIX = 'unlisted-copy/';
/** The record of a copy that takes the Docker volume over arrives within this time. */
const SETTLE_MS = 10_000;
/** Nothing announces that a user has removed a Docker volume. */
const CHECK_MS = 60_000;

const copyCodec = jsonCodec(CopyFacts, 'unlisted copy');
const idOfKey = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/**
 * Reports the Docker volumes on this host whose records have been deleted by another, for example while this one was away, or before
 * its disk was restored from an image. It removes none. Docker's volumes cannot be listed safely, so it follows the records.
 */
export class UnlistedCopies {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #controller: Controller;
  /** This host's copies that have a record, by id. */
  readonly #listed = new Map<string, CopyFacts>();
  /** The copies whose record has gone, by id. One is reported once its Docker volume has been found. */
  readonly #unlisted = new Map<string, { readonly copy: CopyFacts; readonly isReported: boolean }>();

  /** Create it before the mesh starts, which may delete a record at once. */
  constructor(context: VolumesContext, copies: LocalCopies) {
    const { catalog, controllers } = context;
    this.#context = context;
    this.#copies = copies;
    this.#controller = controllers.define({
      name: 'unlisted-copies',
      keys: () => this.#unlisted.keys(),
      requires: ['synced'],
      reconcile: (id, signal) => this.#reconcile(id, signal).catch(pollIfTemporary),
    });
    this.#follow(catalog.keys(copyRecords.prefix()));
    catalog.onChange((keys) => this.#follow(keys));
  }

  async init(): Promise<void> {
    for await (const [, value] of this.#context.store.entries(PREFIX)) {
      const copy = copyCodec.decode(value) as CopyFacts;
      this.#unlisted.set(copy.id, { copy, isReported: true });
    }
  }

  /** Returns the volumes for this host's record. */
  report(): UnlistedVolumes {
    return [...this.#unlisted.values()]
      .filter(({ isReported }) => isReported)
      .slice(0, UNLISTED_VOLUMES_MAX)
      .map(({ copy: { stack, volume, dockerName } }) => ({ stack, volume, dockerName }));
  }

  #follow(keys: readonly string[]): void {
    const { records, hostId } = this.#context;
    const changed = keys.flatMap((key) => {
      if (!copyRecords.owns(key)) return [];
      const copy = ifReadable(() => records.get(key), null);
      return { id: idOfKey(key), copy: copy === null ? this.#guess(key) : copy };
    });
    // The rename of a stack removes one key of a copy, and adds another.
    const kept = new Set(changed.flatMap(({ copy }) => copy?.id ?? []));
    for (const { id, copy } of changed) {
      const before = this.#listed.get(id);
      if (copy?.hostId === hostId) this.#listed.set(id, copy);
      else if (copy !== undefined) this.#listed.delete(id);
      else if (before !== undefined && !kept.has(id)) {
        this.#listed.delete(id);
        // Undoing an adoption gives the Docker volume back to its project.
        if (before.isFromHost) continue;
        this.#unlisted.set(id, { copy: before, isReported: false });
        this.#controller.wake(id, SETTLE_MS);
      }
    }
  }

  /** An admin may delete an unreadable record. Its key tells the name and the label that its Docker volume would have here. */
  #guess(key: string): CopyFacts {
    const { hostId, name: hostName } = this.#context;
    const [, stack = '', volume = '', id = ''] = key.split('/');
    return this.#listed.get(id) ?? { stack, volume, id, hostId, hostName, dockerName: plainNameOf(stack, volume) };
  }

  /** Finds the Docker volume of a copy under either name that it can have, unless a listed copy has taken it over. */
  async #findLeft(copy: CopyFacts, signal: AbortSignal): Promise<CopyFacts | undefined> {
    for (const each of [copy, { ...copy, dockerName: suffixedNameOf(copy) }]) {
      const isListed = () => this.#listed.values().some((other) => isSameDockerVolume(other, each));
      if (isListed()) return undefined;
      if (await this.#copies.exists(each, signal)) return isListed() ? undefined : each;
    }
    return undefined;
  }

  async #reconcile(id: string, signal: AbortSignal): Promise<Result> {
    const { store, hostRecordChanged } = this.#context;
    const { copy, isReported = false } = this.#unlisted.get(id) ?? {};
    if (copy === undefined) return;
    const left = await this.#findLeft(copy, signal);
    const isLeft = left !== undefined;
    if (isLeft) this.#unlisted.set(id, { copy: left, isReported: true });
    else this.#unlisted.delete(id);
    if (isLeft !== isReported) {
      hostRecordChanged();
      const key = PREFIX + id;
      // A full disk only keeps the report from outliving this agent.
      await store
        .write([isLeft ? { type: 'put', key, value: copyCodec.encode(left) } : { type: 'del', key }])
        .catch(ignore);
    }
    return isLeft ? { requeueAfterMs: CHECK_MS } : undefined;
  }
}
