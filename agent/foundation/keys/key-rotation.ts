import { randomBytes } from 'node:crypto';
import type { MeshKeyRecord, MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { requireReadable } from '../catalog/core/reading.ts';
import type { AnyRecordKind, KeyPrefix, RecordKey } from '../catalog/core/record-kind.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import { keyIdOf, MESH_KEY_BYTES } from '../catalog/secret-cipher.ts';
import type { EventsServices } from '../events/index.ts';
import { evictionRecords } from '../hosts/records.ts';
import { currentKey, isExcluded, needsAnotherRotation, successorOf } from './core/rotation.ts';
import type { KeyRing, KeyRingDeps } from './key-ring.ts';
import { meshKeyRecords } from './records.ts';

/** The steward of this key runs rotations, and moves records to the current mesh key. */
export const STEWARD_KEY = 'meshkeys';

export type KeyRotationDeps = KeyRingDeps &
  CatalogServices &
  EventsServices & { readonly recordKinds: readonly AnyRecordKind[] };

/** Creates mesh keys, and moves the catalog's encrypted values to the current one. */
export class KeyRotation {
  readonly #deps: KeyRotationDeps;
  readonly #ring: KeyRing;
  readonly #kinds: readonly AnyRecordKind[];
  #keys: readonly MeshKeyRecord[] = [];
  /** The key that was last sent to the live members, and who they were. */
  #shared = '';

  constructor(deps: KeyRotationDeps, ring: KeyRing) {
    this.#deps = deps;
    this.#ring = ring;
    this.#kinds = deps.recordKinds.filter(({ retention }) => retention?.isOnDisk !== true);
  }

  get hasRotated(): boolean {
    return this.#keys.length > 0;
  }

  get needsAnotherRotation(): boolean {
    return needsAnotherRotation(this.#keys);
  }

  /** Reads the announced keys, and makes the cipher use the current one. */
  selectKey(): void {
    const { catalog, cipher } = this.#deps;
    this.#keys = catalog.listReadable(meshKeyRecords.prefix()).map(({ value }) => value);
    cipher.currentId = currentKey(this.#keys)?.id ?? cipher.currentId;
    const readings = catalog.keys(meshKeyRecords.prefix()).map((key) => catalog.read(key as RecordKey<unknown>));
    cipher.unreadableKey = readings.find((reading) => reading.state === 'unreadable');
  }

  /** Creates a key, and returns its id. Reachable members receive it before it is announced, so they can always decrypt what they read. */
  async createKey(excluded: readonly string[]): Promise<string> {
    const { view, clock, catalog } = this.#deps;
    requireReadable(catalogViewOf(catalog), meshKeyRecords);
    const key = randomBytes(MESH_KEY_BYTES);
    const createdAt = new Date(clock.nowMs()).toISOString();
    const record: MeshKeyRecord = {
      id: keyIdOf(key),
      createdAt,
      ...successorOf(this.#keys, [...this.#evicted(), ...excluded]),
    };
    await this.#ring.store({ record, hex: key.toString('hex') });
    if (view.aliveIds().length > 1) await this.#ring.share(record.id);
    return record.id;
  }

  /** Returns the evicted hosts that the current key does not exclude, as a key's record lists them. */
  newlyExcluded(): string[] {
    const key = currentKey(this.#keys);
    return successorOf(
      [],
      this.#evicted().filter((hostId) => !isExcluded(key, hostId)),
    ).excluded;
  }

  async status(): Promise<MeshKeyStatus> {
    const key = currentKey(this.#keys);
    return {
      id: this.#deps.cipher.currentId,
      ...(key === undefined ? {} : { rotatedAt: key.createdAt }),
      isRotationSuggested: this.newlyExcluded().length > 0,
      pendingHosts: key === undefined ? [] : await this.#ring.hostsWithout(key.id),
      pendingRecords: key === undefined ? 0 : this.staleRecords().length,
    };
  }

  /** Checks whether a stale record can be rewritten now. */
  canRewrite(key: string): boolean {
    const { view, catalog } = this.#deps;
    // If only this host had the key, losing it would make every rewritten record unreadable.
    if (view.memberIds().length > 1 && view.aliveIds().length === 1) return false;
    // Only its steward may write to a running operation. Any other write interrupts it.
    return !this.needsAnotherRotation && !(operationRecords.owns(key) && catalog.get(key)?.value.state === 'running');
  }

  /** Rewrites a record if it uses an older key. */
  async reencrypt(key: string): Promise<void> {
    const { steward, view, cipher, watchers } = this.#deps;
    if (!this.isStale(key) || !this.canRewrite(key)) return;
    const { currentId } = cipher;
    const shared = [currentId, ...view.aliveIds()].join();
    if (view.memberIds().length > 1 && this.#shared !== shared) {
      await this.#ring.share(currentId);
      this.#shared = shared;
    }
    await steward.change(key, () => (cipher.currentId === currentId ? this.#rewrite(key) : []));
    watchers.touch('members');
  }

  /** Checks whether a record uses an older key. */
  isStale(key: string): boolean {
    return this.hasRotated && this.#kinds.some((kind) => kind.owns(key)) && this.#rewrite(key).length > 0;
  }

  staleRecords(): string[] {
    const { catalog } = this.#deps;
    const keys = this.#kinds.flatMap(({ name }) => [name, ...catalog.keys(`${name}/` as KeyPrefix<unknown>)]);
    return keys.filter((key) => this.#rewrite(key).length > 0);
  }

  #rewrite(key: string): readonly Write[] {
    const { catalog, cipher } = this.#deps;
    const before = catalog.record(key)?.value ?? '';
    const after = cipher.rewrap(before);
    if (after === before || catalog.get(key as RecordKey<unknown>) === undefined) return [];
    return [{ key, value: catalog.stackNames.valueOf({ key: catalog.stackNames.keyById(key), value: after }) }];
  }

  #evicted(): string[] {
    const prefix = evictionRecords.prefix();
    return this.#deps.catalog.keys(prefix).map((key) => key.slice(prefix.length));
  }
}
