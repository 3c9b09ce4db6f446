import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { App } from '../../protocol/schemas/app.ts';
import { appRecords } from '../apps/records.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import { chooseServiceAddress } from './core/address-plan.ts';
import { serviceAddressWinners } from './core/desired-state.ts';
import { exceptionRecords, serviceAddressRecords } from './records.ts';
import { rangeOf } from './subnet-claims.ts';

/** Limit on the records written in one round. The writes trigger another round. */
const WRITES_MAX = 256;

export interface ServiceAddressesDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'stewardOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
}

/** Gives each app that this member is the steward of a virtual IP address, and frees it when the app is deleted. */
export class ServiceAddresses {
  readonly #deps: ServiceAddressesDeps;
  /** The uids of the apps for which no address was free in the last round, so that each is reported once. */
  #waiting = new Set<string>();

  constructor(deps: ServiceAddressesDeps) {
    this.#deps = deps;
  }

  async reconcile(): Promise<void> {
    const { catalog } = this.#deps;
    const writes = [...this.#releases(), ...this.#claims()].slice(0, WRITES_MAX);
    // If this host dies before the gossip leaves, the next steward makes the same choice from the same hash.
    if (writes.length > 0) await catalog.commit(catalog.draft(writes));
  }

  /** Deletes the claims and the network exceptions of deleted apps. */
  #releases(): Write[] {
    const { catalog } = this.#deps;
    // A claim can arrive before its app, so only a tombstone proves that the app is gone.
    return [...catalog.list(serviceAddressRecords.prefix()), ...catalog.list(exceptionRecords.prefix())]
      .filter(
        ({ value: { group, app } }) =>
          catalog.record(appRecords.key(group, app))?.deleted === true && this.#isSteward(group, app),
      )
      .map(({ key }) => ({ key, value: undefined }));
  }

  #claims(): Write[] {
    const { catalog, events, clock } = this.#deps;
    const winners = serviceAddressWinners(catalog);
    const served = new Set([...winners.values()].map(({ appUid }) => appUid));
    const taken = new Set(winners.keys());
    const wasWaiting = this.#waiting;
    this.#waiting = new Set();
    const needy = catalog
      .list(appRecords.prefix())
      .map(({ value }) => value)
      .filter(({ uid, group, name }) => !served.has(uid) && this.#isSteward(group, name));
    return needy.flatMap(({ group, name: app, uid: appUid }: App) => {
      const [key, range, name] = [serviceAddressRecords.key(group, app), rangeOf(catalog), `${group}/${app}`];
      const address = chooseServiceAddress(range, appUid, taken);
      if (address === undefined) {
        this.#waiting.add(appUid);
        const message = msg('network.service-addresses-exhausted', { app: name, range });
        if (!wasWaiting.has(appUid)) events.record({ kind: 'network.addresses-exhausted', group, app, message });
        return [];
      }
      taken.add(address);
      const lost = catalog.get(key)?.value;
      const winner = lost?.appUid === appUid ? winners.get(lost.address) : undefined;
      if (winner !== undefined) {
        const params = { app: name, winner: `${winner.group}/${winner.app}`, lost: winner.address, address };
        events.record({
          kind: 'network.address-conflict',
          group,
          app,
          message: msg('network.service-address-conflict', params),
        });
      }
      return { key, value: { group, app, appUid, address, claimedAt: new Date(clock.nowMs()).toISOString() } };
    });
  }

  #isSteward(group: string, app: string): boolean {
    return this.#deps.view.stewardOf(appRecords.key(group, app)) === this.#deps.hostId;
  }
}
