import { msg } from '../../../protocol/messages/message.ts';
import type { ServiceAddressRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { appRecords, versionRecords } from '../../workloads/apps/records.ts';
import { chooseServiceAddress, winningAllocations } from './core/address-plan.ts';
import { deployedRoles } from './core/desired-state.ts';
import { exceptionRecords, serviceAddressRecords, serviceOfKey } from './records.ts';
import { rangeOf } from './subnet-allocator.ts';

export interface ServiceAddressesDeps {
  readonly catalog: Catalog;
  readonly controllers: Controllers;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Gives each app that this member is the steward of a virtual IP address, and one for each of its roles. Frees them when they are no longer used. */
export class ServiceAddresses {
  readonly #deps: ServiceAddressesDeps;
  readonly #allocations: RecordIndex<ServiceAddressRecord>;
  /** The apps for which no address was free, so that each is reported once. */
  readonly #waiting = new Set<string>();

  constructor(deps: ServiceAddressesDeps) {
    const { catalog, controllers } = deps;
    this.#deps = deps;
    this.#allocations = new RecordIndex(catalog, serviceAddressRecords.prefix(), ({ address }) => [address]);
    const kinds = [appRecords, serviceAddressRecords, exceptionRecords];
    controllers.define({
      name: 'service-addresses',
      watches: [
        watchRecords(catalog, [...kinds, versionRecords], (key) => [serviceOfKey(key)]),
        watchRecords(catalog, [serviceAddressRecords], (key) => [...this.rivalsOf(key), ...this.#waiting]),
      ],
      keys: () => kinds.flatMap((kind) => catalog.keys(kind.prefix())).map(serviceOfKey),
      stewardKey: (service) => appRecords.prefix() + service,
      requires: ['synced'],
      reconcile: async (service) => {
        const writes = this.#writesFor(service);
        // If this host dies before the gossip leaves, the next steward makes the same choice from the same hash.
        if (writes.length > 0) await catalog.commit(catalog.draft(writes));
      },
      forget: (service) => this.#waiting.delete(service),
    });
  }

  /** Returns the allocation that holds the address of an app or of its role. After a partition, it may be another app's. */
  winnerFor({ stack, name, uid }: App, role?: string): ServiceAddressRecord | undefined {
    const own = this.#deps.catalog.get(serviceAddressRecords.key(stack, name, role))?.value;
    if (own?.appUid !== uid) return undefined;
    const allocations = this.#allocations.get(own.address).map(({ value }) => value);
    return winningAllocations(allocations, ({ address }) => address, ownerOf).get(own.address);
  }

  /** Returns `stack/app` of all apps that were allocated the same address as the record with this key. */
  rivalsOf(key: string): string[] {
    const allocation = serviceAddressRecords.owns(key) ? this.#deps.catalog.get(key)?.value : undefined;
    return allocation === undefined
      ? []
      : this.#allocations.get(allocation.address).map((rival) => serviceOfKey(rival.key));
  }

  #writesFor(service: string): Write[] {
    const { catalog } = this.#deps;
    const [stack = '', app = ''] = service.split('/');
    const wasWaiting = this.#waiting.delete(service);
    const ofRoles = catalog.list(serviceAddressRecords.prefix(stack, app));
    // An allocation can arrive before its app, so only a tombstone proves that the app is gone.
    if (catalog.record(appRecords.key(stack, app))?.deleted === true)
      return [
        catalog.get(serviceAddressRecords.key(stack, app)),
        catalog.get(exceptionRecords.key(stack, app)),
        ...ofRoles,
      ].flatMap((stored) => (stored ? { key: stored.key, value: undefined } : []));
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
      writes.push({ key: serviceAddressRecords.key(stack, app, role), value });
    }
    return writes;
  }

  /** Returns a new allocation, unless the app or role holds its address or none is free. */
  #allocate(
    record: App,
    role: string | undefined,
    chosen: ReadonlySet<string>,
    wasWaiting: boolean,
  ): ServiceAddressRecord | undefined {
    const { catalog, events, clock } = this.#deps;
    const { stack, name: app, uid: appUid } = record;
    const [service, owner] = [`${stack}/${app}`, { appUid, ...(role && { role }) }];
    const winner = this.winnerFor(record, role);
    if (winner !== undefined && ownerOf(winner) === ownerOf(owner)) return undefined;
    const range = rangeOf(catalog);
    const has = (each: string) => chosen.has(each) || this.#allocations.get(each).length > 0;
    const address = chooseServiceAddress(range, ownerOf(owner), { has });
    if (address === undefined) {
      const message = msg('network.service-addresses-exhausted', { app: service, range });
      if (!wasWaiting && !this.#waiting.has(service))
        events.record({ kind: 'network.addresses-exhausted', stack, app, message });
      this.#waiting.add(service);
      return undefined;
    }
    if (winner !== undefined) {
      const params = { app: service, winner: `${winner.stack}/${winner.app}`, lost: winner.address, address };
      const message = msg('network.service-address-conflict', params);
      events.record({ kind: 'network.address-conflict', stack, app, message });
    }
    return { stack, app, ...owner, address, claimedAt: new Date(clock.nowMs()).toISOString() };
  }
}

const ownerOf = ({ appUid, role }: Pick<ServiceAddressRecord, 'appUid' | 'role'>): string =>
  role === undefined ? appUid : `${appUid}/${role}`;
