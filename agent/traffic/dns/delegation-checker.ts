import type { HostId } from '../../../protocol/ids.ts';
import type { DnsCheckRecord, DnsZoneRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { KeyPrefix } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { describeNameServers, judgeDelegation } from './core/delegation.ts';
import type { DnsHost } from './core/wanted-addresses.ts';
import type { DnsClient } from './dns-client.ts';
import { observeDelegation } from './observe-delegation.ts';
import { dnsCheckRecords, dnsZoneRecords } from './records.ts';

const CHECK_MS = 300_000;
/** How often a zone with a problem is checked. */
const RECHECK_MS = 60_000;
/** How long after a change of its zone a name server may take to answer. */
const START_MS = 15_000;

export interface DelegationCheckerDeps
  extends Pick<CatalogServices, 'catalog' | 'steward'>,
    Pick<HostsServices, 'controllers' | 'hostChanges' | 'view'> {
  readonly hostId: HostId;
  readonly clock: Clock;
  readonly dnsClient: DnsClient;
  readonly hosts: () => readonly DnsHost[];
}

/**
 * Makes the steward of each zone check its delegation, and store the result for all members. Returns a function that checks a zone now.
 * Concurrent callers share one check, which limits the queries that API clients can cause.
 */
export function checkDelegations(deps: DelegationCheckerDeps): (zone: DnsZoneRecord) => Promise<DnsCheckRecord> {
  const { catalog, steward, view, hostId, clock, dnsClient, hosts } = deps;
  const running = new Map<string, Promise<DnsCheckRecord>>();
  const zoneNamed = (name: string) => catalog.get(dnsZoneRecords.key({ name }))?.value;
  const namesIn = (prefix: KeyPrefix<unknown>) => catalog.keys(prefix).map((key) => key.slice(prefix.length));
  const keys = () => [...namesIn(dnsZoneRecords.prefix()), ...namesIn(dnsCheckRecords.prefix())];
  const isServedBy = (name: string, id: HostId) =>
    zoneNamed(name)?.chosenNameServers.some((each) => each.hostId === id);

  function store(name: string, value: DnsCheckRecord | undefined): Promise<void> {
    const key = dnsCheckRecords.key(name);
    return steward.change(dnsZoneRecords.key({ name }), () => {
      const isOutdated = value !== undefined && value.settingsAt !== zoneNamed(name)?.updatedAt;
      const isStored = canonicalJson(catalog.get(key)?.value ?? null) === canonicalJson(value ?? null);
      return isOutdated || isStored ? [] : [{ key, value }];
    });
  }

  async function run(zone: DnsZoneRecord): Promise<DnsCheckRecord> {
    const endMs = clock.monotonicMs() + START_MS - Math.max(0, elapsedMs(clock, zone.updatedAt));
    const waitForStart = async () =>
      clock.monotonicMs() < endMs && new Promise<boolean>((resolve) => clock.after(1_000, () => resolve(true)));
    const observed = await observeDelegation(dnsClient, zone.name, describeNameServers(zone, hosts()), waitForStart);
    const from = view.nameOf(hostId);
    const result = judgeDelegation(zone, describeNameServers(zone, hosts()), { ...observed, from });
    await store(zone.name, result);
    return result;
  }

  function check(zone: DnsZoneRecord): Promise<DnsCheckRecord> {
    const id = `${zone.name} ${zone.updatedAt}`;
    const result = running.get(id) ?? run(zone).finally(() => running.delete(id));
    running.set(id, result);
    return result;
  }

  deps.controllers.define({
    name: 'dns-delegations',
    watches: [
      watchRecords(catalog, [dnsZoneRecords], keys),
      watch(deps.hostChanges.status, (id) => keys().filter((name) => isServedBy(name, id))),
    ],
    keys,
    stewardKey: (name) => dnsZoneRecords.key({ name }),
    requires: ['synced', 'host-records', 'connected', 'resumed'],
    // A name server whose host has just booted needs a moment to listen.
    debounceMs: 10_000,
    async reconcile(name) {
      const zone = zoneNamed(name);
      if (zone?.provider !== 'mesh') return store(name, undefined);
      const { problems } = await check(zone);
      return { requeueAfterMs: problems.some(({ isWarning }) => !isWarning) ? RECHECK_MS : CHECK_MS };
    },
  });
  return check;
}
