import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { MeshKeyRecord, MeshKeyStatus } from '../../protocol/schemas/mesh-key.ts';
import type { AnyRecordKind, KeyPrefix, RecordKey } from '../catalog/core/record-kind.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { keyIdOf, MESH_KEY_BYTES } from '../catalog/secret-cipher.ts';
import type { EventsServices } from '../events/index.ts';
import { evictionRecords } from '../hosts/records.ts';
import { currentKey, isExcluded, needsAnotherRotation, successorOf } from './core/rotation.ts';
import type { KeyRing, KeyRingDeps } from './key-ring.ts';
import { meshKeyRecords } from './records.ts';

/** The steward of this key moves records to the current mesh key. */
const STEWARD_KEY = 'meshkeys';

export type KeyRotationDeps = KeyRingDeps &
  CatalogServices &
  EventsServices & { readonly recordKinds: readonly AnyRecordKind[] };

/** Creates mesh keys, and moves the catalog's encrypted values to the current one. */
export class KeyRotation {
  readonly #deps: KeyRotationDeps;
  readonly #ring: KeyRing;
  readonly #kinds: readonly AnyRecordKind[];
  #keys: readonly MeshKeyRecord[] = [];

  constructor(deps: KeyRotationDeps, ring: KeyRing) {
    this.#deps = deps;
    this.#ring = ring;
    this.#kinds = deps.recordKinds.filter(({ retention }) => retention?.isOnDisk !== true);
  }

  get hasRotated(): boolean {
    return this.#keys.length > 0;
  }

  /** Reads the announced keys, and makes the cipher use the current one. */
  selectKey(): void {
    const { catalog, cipher } = this.#deps;
    this.#keys = catalog.list(meshKeyRecords.prefix()).map(({ value }) => value);
    cipher.currentId = currentKey(this.#keys)?.id ?? cipher.currentId;
  }

  /** Creates a key. Reachable members receive it before it is announced, so they can always decrypt what they read. */
  async rotate(): Promise<void> {
    const { steward, view, clock, isReady } = this.#deps;
    if (!isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    const key = randomBytes(MESH_KEY_BYTES);
    const createdAt = new Date(clock.nowMs()).toISOString();
    const record: MeshKeyRecord = { id: keyIdOf(key), createdAt, ...successorOf(this.#keys, this.#evicted()) };
    await this.#ring.store({ record, hex: key.toString('hex') });
    if (view.aliveIds().length > 1) await this.#ring.share(record.id);
    await steward.change(STEWARD_KEY, () => [{ key: meshKeyRecords.key(record.id), value: record }]);
  }

  async status(): Promise<MeshKeyStatus> {
    const key = currentKey(this.#keys);
    return {
      id: this.#deps.cipher.currentId,
      ...(key === undefined ? {} : { rotatedAt: key.createdAt }),
      isRotationSuggested: this.#evicted().some((hostId) => !isExcluded(key, hostId)),
      pendingHosts: key === undefined ? [] : await this.#ring.hostsWithout(key.id),
      pendingRecords: key === undefined ? 0 : this.#staleRecords().length,
    };
  }

  /** @throws ShoalError not-ready if an announced key is still missing afterwards */
  async fetchMissing(): Promise<void> {
    let hasAll = true;
    for (const { id } of this.#keys) if (!(await this.#ring.fetch(id))) hasAll = false;
    if (!hasAll) throw new ShoalError('not-ready', msg('trust.key-missing'));
  }

  /** On the steward, rewrites the records that use an older key. */
  async reencrypt(signal: AbortSignal): Promise<void> {
    const { steward, view, calls, cipher, events, isReady } = this.#deps;
    if (view.stewardOf(STEWARD_KEY) !== calls.hostId) return;
    if (!isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    if (needsAnotherRotation(this.#keys)) {
      await this.rotate();
      events.record({ kind: 'key.rotated', message: msg('trust.key-rotated-again') });
    }
    const { currentId } = cipher;
    const stale = this.#staleRecords();
    // If only this host had the key, losing it would make every rewritten record unreadable.
    if (stale.length > 0 && view.memberIds().length > 1) await this.#ring.share(currentId);
    for (const key of stale) {
      if (signal.aborted || cipher.currentId !== currentId) return;
      await steward.change(key, () => this.#rewrite(key));
    }
  }

  /** Checks whether a record uses an older key. */
  isStale(key: string): boolean {
    return this.#kinds.some((kind) => kind.owns(key)) && this.#rewrite(key).length > 0;
  }

  #staleRecords(): string[] {
    const { catalog } = this.#deps;
    const keys = this.#kinds.flatMap(({ name }) => [name, ...catalog.keys(`${name}/` as KeyPrefix<unknown>)]);
    return keys.filter((key) => this.#rewrite(key).length > 0);
  }

  #rewrite(key: string): readonly Write[] {
    const { catalog, cipher } = this.#deps;
    const before = catalog.record(key)?.value ?? '';
    const after = cipher.rewrap(before);
    if (after === before || catalog.get(key as RecordKey<unknown>) === undefined) return [];
    return [{ key, value: JSON.parse(after) }];
  }

  #evicted(): string[] {
    const prefix = evictionRecords.prefix();
    return this.#deps.catalog.keys(prefix).map((key) => key.slice(prefix.length));
  }
}
