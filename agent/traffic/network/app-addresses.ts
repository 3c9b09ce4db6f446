import { msg } from '../../../protocol/messages/message.ts';
import type { AppAddressRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { appRecords, versionRecords } from '../../workloads/apps/records.ts';
import { chooseAppAddress, winningAllocations } from './core/address-plan.ts';
import { deployedRoles } from './core/desired-state.ts';
import { appAddressRecords, appOfKey } from './records.ts';
import { rangeOf } from './subnet-allocator.ts';

export interface AppAddressesDeps {
  readonly catalog: Catalog;
  readonly controllers: Controllers;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Gives each app that this member is the steward of a virtual IP address, and one for each of its roles. Frees them when they are no longer used. */
export class AppAddresses {
  readonly #deps: AppAddressesDeps;
  readonly #allocations: RecordIndex<AppAddressRecord>;
  /** The apps for which no address was free, so that each is reported once. */
  readonly #waiting = new Set<string>();

  constructor(deps: AppAddressesDeps) {
    const { catalog, controllers } = deps;
    this.#deps = deps;
    this.#allocations = new RecordIndex(catalog, appAddressRecords.prefix(), ({ address }) => [address]);
    const kinds = [appRecords, appAddressRecords];
    controllers.define({
      name: 'app-addresses',
      watches: [
        watchRecords(catalog, [...kinds, versionRecords], (key) => [appOfKey(key)]),
        watchRecords(catalog, [appAddressRecords], (key) => [...this.rivalsOf(key), ...this.#waiting]),
      ],
      keys: () => kinds.flatMap((kind) => catalog.keys(kind.prefix())).map(appOfKey),
      stewardKey: (appKey) => appRecords.prefix() + appKey,
      requires: ['synced'],
      reconcile: async (appKey) => {
        const writes = this.#writesFor(appKey);
        // If this host dies before the gossip leaves, the next steward makes the same choice from the same hash.
        if (writes.length > 0) await catalog.commit(catalog.draft(writes));
      },
      forget: (appKey) => this.#waiting.delete(appKey),
    });
  }

  /** Returns the allocation that holds the address of an app or of its role. After a partition, it may be another app's. */
  winnerFor({ stack, name, uid }: App, role?: string): AppAddressRecord | undefined {
    const own = this.#deps.catalog.get(appAddressRecords.key(stack, name, role))?.value;
    if (own?.appUid !== uid) return undefined;
    const allocations = this.#allocations.get(own.address).map(({ value }) => value);
    return winningAllocations(allocations, ({ address }) => address, ownerOf).get(own.address);
  }

  /** Returns `stack/app` of all apps that were allocated the same address as the record with this key. */
  rivalsOf(key: string): string[] {
    const allocation = appAddressRecords.owns(key) ? this.#deps.catalog.get(key)?.value : undefined;
    return allocation === undefined
      ? []
      : this.#allocations.get(allocation.address).map((rival) => appOfKey(rival.key));
  }

  #writesFor(appKey: string): Write[] {
    const { catalog } = this.#deps;
    const [stack = '', app = ''] = appKey.split('/');
    const wasWaiting = this.#waiting.delete(appKey);
    const ofRoles = catalog.list(appAddressRecords.prefix(stack, app));
    // An allocation can arrive before its app, so only a tombstone proves that the app is gone.
    if (catalog.record(appRecords.key(stack, app))?.deleted === true)
      return [catalog.get(appAddressRecords.key(stack, app)), ...ofRoles].flatMap((stored) =>
        stored ? { key: stored.key, value: undefined } : [],
      );
    const record = catalog.get(appRecords.key(stack, app))?.value;
    if (record === undefined) return [];
    const roles = deployedRoles(catalogViewOf(catalog), record)?.map(({ name }) => name);
    const unused = ofRoles.filter(({ value }) => roles?.includes(value.role ?? '') === false);
    const writes: Write[] = unused.map(({ key }) => ({ key, value: undefined }));
    const chosen = new Set<string>();
    for (const role of [undefined, ...(roles ?? [])]) {
      const value = this.#allocate(record, role, chosen, wasWaiting);
      if (value === undefined) continue;
      chosen.add(value.address);
      writes.push({ key: appAddressRecords.key(stack, app, role), value });
    }
    return writes;
  }

  /** Returns a new allocation, unless the app or role holds its address or none is free. */
  #allocate(
    record: App,
    role: string | undefined,
    chosen: ReadonlySet<string>,
    wasWaiting: boolean,
  ): AppAddressRecord | undefined {
    const { catalog, events, clock } = this.#deps;
    const { stack, name: app, uid: appUid } = record;
    const appKey = `${stack}/${app}`;
    const owner = { appUid, ...(role && { role }) };
    const winner = this.winnerFor(record, role);
    if (winner !== undefined && ownerOf(winner) === ownerOf(owner)) return undefined;
    this.#allocations.requireAll();
    const range = rangeOf(catalog);
    const has = (each: string) => chosen.has(each) || this.#allocations.get(each).length > 0;
    const address = chooseAppAddress(range, ownerOf(owner), { has });
    if (address === undefined) {
      const message = msg('network.app-addresses-exhausted', { app: appKey, range });
      if (!wasWaiting && !this.#waiting.has(appKey))
        events.record({ kind: 'network.addresses-exhausted', stack, app, message });
      this.#waiting.add(appKey);
      return undefined;
    }
    if (winner !== undefined) {
      const params = { app: appKey, winner: `${winner.stack}/${winner.app}`, lost: winner.address, address };
      const message = msg('network.app-address-conflict', params);
      events.record({ kind: 'network.address-conflict', stack, app, message });
    }
    return { stack, app, ...owner, address, claimedAt: new Date(clock.nowMs()).toISOString() };
  }
}

const ownerOf = ({ appUid, role }: Pick<AppAddressRecord, 'appUid' | 'role'>): string =>
  role === undefined ? appUid : `${appUid}/${role}`;
