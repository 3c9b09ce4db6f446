/**
 * Three hosts change the copies of one volume, each from its own catalog, and exchange some of their records in any order. The
 * records have real timestamps and are merged as in the mesh. Whatever happens, no row goes without a user's or its host's consent.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EMPTY_VIEW, overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import type { CatalogView, Verdict, Write } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import { merge } from '../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../../../agent/foundation/mesh/core/records/record.ts';
import { copiesOf, currentCopy, generationOf, volumeWrite } from '../../../../agent/storage/volumes/core/copies.ts';
import { type CopyChange, changeCopies } from '../../../../agent/storage/volumes/core/copy-writes.ts';
import { fateOfCopy } from '../../../../agent/storage/volumes/core/expired-copies.ts';
import { isOldCopy, isSecondHistory, retirementOf } from '../../../../agent/storage/volumes/core/old-copies.ts';
import { convertOldCopy, deleteOldCopy } from '../../../../agent/storage/volumes/core/old-copy-commands.ts';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { type HostId, type OperationId, ulid } from '../../../../protocol/ids.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { hostA, hostB, hostC, World } from '../../../framework/model-world.ts';

const HOSTS = [hostA, hostB, hostC];
const onData = { stack: 'team', volume: 'data' };

/** An acknowledged write, with the record of the copy that was current for it. */
interface Row {
  readonly dockerName: string;
  readonly copyId: string;
}

/** An operation that is about to replace the data. `rows` are those that its host had when it confirmed that. */
interface Pending {
  readonly id: OperationId;
  readonly rows: readonly Row[];
}

class Mesh {
  readonly rows: Row[] = [];
  readonly dockerVolumes = new Set<string>();
  /** The rows of the copies that a user has deleted, and those that an operation has replaced with their host's consent. */
  readonly givenUp = new Set<Row>();
  readonly #deletedIds = new Set<string>();
  readonly #catalogs = new Map(HOSTS.map((host) => [host, newCatalog()]));
  readonly #written: CatalogRecord[] = [];
  readonly #pending: Pending[] = [];
  #nowMs = Date.parse('2030-01-01T00:00:00Z');
  readonly #world = new World(() => this.#tick());

  constructor() {
    const createdAt = new Date(this.#nowMs).toISOString();
    this.#store(hostA, [volumeWrite({ stack: 'team', name: 'data', sharing: 'shared', createdAt })]);
    this.replace(hostA, undefined);
    this.heal();
  }

  viewOf(host: HostId): CatalogView {
    const { records } = this.#catalogOf(host);
    const live = [...new Set(this.#written.map(({ key }) => key))].flatMap((key) => records.live(key) ?? []);
    return overlay(
      EMPTY_VIEW,
      live.map(({ key, value }) => ({ key, value: JSON.parse(value) })),
    );
  }

  isDeletedByUser = ({ copyId }: Row): boolean => this.#deletedIds.has(copyId);

  /** A container writes to the copy that its host takes for current. */
  write(host: HostId): void {
    const copy = currentCopy(this.viewOf(host), 'team', 'data');
    if (copy?.hostId !== host || !this.dockerVolumes.has(copy.dockerName)) return;
    this.#change(host, { do: 'resume', copy }, { do: 'observe', copy, observed: { sizeBytes: this.rows.length } });
    this.rows.push({ dockerName: copy.dockerName, copyId: copy.id });
  }

  /** A restore asks a host to confirm the switch. It may never make it. */
  confirm(host: HostId): void {
    const copy = currentCopy(this.viewOf(host), 'team', 'data');
    if (copy?.hostId !== host) return;
    const id = `op_${this.#newId()}` as OperationId;
    this.#change(host, { do: 'confirm', copy, operationId: id });
    this.#pending.push({ id, rows: this.rows.filter(({ dockerName }) => dockerName === copy.dockerName) });
  }

  /** A restore switches to a new copy. Without `pick`, no host has confirmed that. */
  replace(host: HostId, pick: number | undefined): void {
    const [pending] = pick === undefined ? [] : this.#pending.splice(pick % (this.#pending.length || 1), 1);
    const id = this.#newId();
    const operationId = pending?.id ?? (`op_${id}` as OperationId);
    const copy = { ...onData, id, hostId: host, hostName: host.slice(-1), dockerName: `data.${id}` };
    this.dockerVolumes.add(copy.dockerName);
    this.#change(host, { do: 'activate', copy, with: { operationId } });
    const ended = { kind: 'restore', state: 'succeeded', finishedAt: new Date(this.#nowMs).toISOString() };
    this.#store(host, [{ key: operationRecords.key(operationId), value: ended }]);
    for (const row of pending?.rows ?? []) this.givenUp.add(row);
  }

  failOver(host: HostId): void {
    const copy = currentCopy(this.viewOf(host), 'team', 'data');
    if (copy) this.#change(host, { do: 'mark-failed-over', copy, at: new Date(this.#nowMs).toISOString() });
    this.replace(host, undefined);
  }

  switchBack(host: HostId, pick: number): void {
    const copy = this.#oldCopy(host, pick);
    if (copy?.hostId === host) this.#change(host, { do: 'reuse', copy, as: { volume: 'data', id: this.#newId() } });
  }

  convert(host: HostId, pick: number): void {
    const copy = this.#oldCopy(host, pick)?.id ?? '';
    const command = { kind: 'volume-copy.convert', ...onData, copy, name: `rescued-${this.#tick()}` } as const;
    this.#apply(host, convertOldCopy(command, this.viewOf(host), this.#world.context()));
  }

  /** The user gives up what that record has held, and what it has taken over. Not what a later record adds. */
  delete(host: HostId, pick: number): void {
    const copy = this.#oldCopy(host, pick);
    if (copy === undefined) return;
    this.#apply(
      host,
      deleteOldCopy({ kind: 'volume-copy.delete', ...onData, copy: copy.id }, this.viewOf(host), this.#world.context()),
    );
    this.#deletedIds.add(copy.id);
    for (const row of this.rows) if (row.dockerName === copy.dockerName && row.copyId < copy.id) this.givenUp.add(row);
  }

  /** A host looks after its copies, as if every timer were due. */
  reconcile(host: HostId): void {
    const context = {
      elapsedMs: (start: string | number) => (Number.isNaN(start) ? Number.NaN : 1e12),
      stateOf: () => 'up' as const,
      isDiskShort: false,
    };
    for (const { key, value } of this.viewOf(host).list(copyRecords.prefix())) {
      if (value.hostId !== host) continue;
      // The timer of a retired copy waits for the writes of all members.
      if (value.state === 'retired' && value.expiresAt) this.receive(host, () => true);
      const view = this.viewOf(host);
      const copy = view.get(key);
      if (copy === undefined) continue;
      const [fate, retirement] = [fateOfCopy(view, copy, context), retirementOf(view, copy)];
      if (fate === 'expired') this.dockerVolumes.delete(copy.dockerName);
      if (fate === 'expired' || fate === 'taken-over') this.#change(host, { do: 'forget', copy });
      else if (retirement) this.#change(host, { do: 'retire', copy, ...retirement });
    }
  }

  /** Delivers some of the records that were ever written, the newest first. */
  receive(host: HostId, arrives: (index: number) => boolean): void {
    merge(this.#catalogOf(host), this.#written.filter((_, index) => arrives(index)).reverse(), this.#nowMs);
  }

  heal(): void {
    for (const host of HOSTS) this.receive(host, () => true);
  }

  #oldCopy(host: HostId, pick: number): VolumeCopy | undefined {
    const view = this.viewOf(host);
    const old = copiesOf(view, 'team', 'data').filter((copy) => isOldCopy(view, copy));
    return old[pick % old.length];
  }

  #catalogOf = (host: HostId) => this.#catalogs.get(host) ?? expect.unreachable();
  #newId = (): string => ulid(this.#tick(), () => 0);

  #tick(): number {
    this.#nowMs += 1_000;
    return this.#nowMs;
  }

  #change(host: HostId, ...changes: CopyChange[]): void {
    this.#store(host, changeCopies(this.viewOf(host), ...changes));
  }

  #apply(host: HostId, verdict: Verdict): void {
    if (verdict.ok) this.#store(host, verdict.writes);
  }

  #store(host: HostId, writes: readonly Write[]): void {
    const texts = writes.map((write) => ({ ...write, value: write.value && JSON.stringify(write.value) }));
    const drafted = draft(this.#catalogOf(host), texts, host, this.#tick());
    if (!drafted.ok) throw new Error(drafted.reason);
    merge(this.#catalogOf(host), drafted.records, this.#nowMs);
    this.#written.push(...drafted.records);
  }
}

const actions = {
  write: (mesh, host) => mesh.write(host),
  confirm: (mesh, host) => mesh.confirm(host),
  restore: (mesh, host, pick) => mesh.replace(host, pick),
  failOver: (mesh, host) => mesh.failOver(host),
  switchBack: (mesh, host, pick) => mesh.switchBack(host, pick),
  convert: (mesh, host, pick) => mesh.convert(host, pick),
  delete: (mesh, host, pick) => mesh.delete(host, pick),
  reconcile: (mesh, host) => mesh.reconcile(host),
  receiveSome: (mesh, host, pick) => mesh.receive(host, (index) => ((pick >> (index % 16)) & 1) === 1),
  catchUp: (mesh, host) => mesh.receive(host, () => true),
  heal: (mesh) => mesh.heal(),
} satisfies Record<string, (mesh: Mesh, host: HostId, pick: number) => void>;

const names = [...Object.keys(actions), 'write', 'write', 'switchBack'] as (keyof typeof actions)[];
// The first host has the first copy, and so more to do.
const step = fc.tuple(fc.constantFrom(...names), fc.constantFrom(hostA, ...HOSTS), fc.nat(2 ** 16));

it('keeps every row that no user has deleted and no host has given up, however the records merge', async () => {
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), (steps) => {
    const mesh = new Mesh();
    for (const [name, host, pick] of steps) actions[name](mesh, host, pick);
    for (let round = 0; round < 3; round++) {
      mesh.heal();
      for (const host of HOSTS) mesh.reconcile(host);
    }
    mesh.heal();
    const view = mesh.viewOf(hostA);
    const copies = view.list(copyRecords.prefix()).map(({ value }) => value);
    for (const host of HOSTS)
      expect(currentCopy(mesh.viewOf(host), 'team', 'data')).toEqual(currentCopy(view, 'team', 'data'));
    for (const row of mesh.rows.filter((each) => !mesh.givenUp.has(each) && !mesh.isDeletedByUser(each))) {
      expect(mesh.dockerVolumes).toContain(row.dockerName);
      const holders = copies.filter((copy) => copy.dockerName === row.dockerName && generationOf(copy) > 0);
      const isServedOrNamed = (copy: VolumeCopy) =>
        currentCopy(view, 'team', copy.volume)?.id === copy.id || isSecondHistory(view, copy);
      expect(holders.some(isServedOrNamed)).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 600 });
});
