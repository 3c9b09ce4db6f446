import { msg } from '../../protocol/messages/message.ts';
import type { App } from '../../protocol/schemas/app.ts';
import type { ServiceAddressRecord } from '../../protocol/schemas/network.ts';
import { appRecords } from '../apps/records.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { RecordIndex } from '../catalog/record-index.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controllers } from '../lib/controllers/controller.ts';
import { chooseServiceAddress, winningAllocations } from './core/address-plan.ts';
import { exceptionRecords, serviceAddressRecords, serviceOfKey } from './records.ts';
import { rangeOf } from './subnet-allocator.ts';

export interface ServiceAddressesDeps {
  readonly catalog: Catalog;
  readonly controllers: Controllers;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Gives each app that this member is the steward of a virtual IP address, and frees it when the app is deleted. */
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
        watchRecords(catalog, kinds, (key) => [serviceOfKey(key)]),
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

  /** Returns the allocation that holds an app's address. After a partition, it may be another app's. */
  winnerFor({ group, name, uid }: App): ServiceAddressRecord | undefined {
    const own = this.#deps.catalog.get(serviceAddressRecords.key(group, name))?.value;
    if (own?.appUid !== uid) return undefined;
    const allocations = this.#allocations.get(own.address).map(({ value }) => value);
    return winningAllocations(
      allocations,
      ({ address }) => address,
      ({ appUid }) => appUid,
    ).get(own.address);
  }

  /** Returns `group/app` of all apps that were allocated the same address as the record with this key. */
  rivalsOf(key: string): string[] {
    const allocation = serviceAddressRecords.owns(key) ? this.#deps.catalog.get(key)?.value : undefined;
    return allocation === undefined
      ? []
      : this.#allocations.get(allocation.address).map((rival) => serviceOfKey(rival.key));
  }

  #writesFor(service: string): Write[] {
    const { catalog, events, clock } = this.#deps;
    const [group = '', app = ''] = service.split('/');
    const key = serviceAddressRecords.key(group, app);
    const wasWaiting = this.#waiting.delete(service);
    // An allocation can arrive before its app, so only a tombstone proves that the app is gone.
    if (catalog.record(appRecords.key(group, app))?.deleted === true)
      return [catalog.get(key), catalog.get(exceptionRecords.key(group, app))].flatMap((stored) =>
        stored ? { key: stored.key, value: undefined } : [],
      );
    const record = catalog.get(appRecords.key(group, app))?.value;
    const winner = record && this.winnerFor(record);
    if (record === undefined || winner?.appUid === record.uid) return [];
    const range = rangeOf(catalog);
    const address = chooseServiceAddress(range, record.uid, { has: (each) => this.#allocations.get(each).length > 0 });
    if (address === undefined) {
      this.#waiting.add(service);
      const message = msg('network.service-addresses-exhausted', { app: service, range });
      if (!wasWaiting) events.record({ kind: 'network.addresses-exhausted', group, app, message });
      return [];
    }
    if (winner !== undefined) {
      const params = { app: service, winner: `${winner.group}/${winner.app}`, lost: winner.address, address };
      const message = msg('network.service-address-conflict', params);
      events.record({ kind: 'network.address-conflict', group, app, message });
    }
    const claimedAt = new Date(clock.nowMs()).toISOString();
    return [{ key, value: { group, app, appUid: record.uid, address, claimedAt } }];
  }
}
