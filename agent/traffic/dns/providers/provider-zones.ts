import { ShoalError } from '../../../../protocol/errors.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { dnsSyncLimits } from '../../../../protocol/schemas/traffic/dns-sync.ts';
import type { DnsProblem, DnsZoneRecord, DnsZoneValues } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { warning } from '../core/delegation.ts';
import { dnsZoneOf, readDnsZones } from '../core/zones.ts';
import { dnsSyncRecords, dnsZoneRecords } from '../records.ts';
import { applyChanges } from './apply-changes.ts';
import { planChanges, type WantedZone } from './core/plan-changes.ts';
import type { ProviderAccess } from './dns-provider.ts';
import { accessOf, storedAccessOf } from './provider-access.ts';
import type { ZoneSyncerDeps } from './zone-syncer.ts';

/** How long a request waits for the first update of a zone. */
const FIRST_SYNC = { polls: 40, periodMs: 250 };

type Deps = Pick<ZoneSyncerDeps, 'catalog' | 'cipher' | 'clock' | 'dnsProvider' | 'meshId'> &
  Pick<HostsServices, 'view'>;

export type ProviderZones = ReturnType<typeof createProviderZones>;

/** Creates what the API does with the zones at a provider. */
export function createProviderZones({ cipher, clock, dnsProvider, meshId, view, ...deps }: Deps) {
  const catalog = catalogViewOf(deps.catalog);

  function statusOf({ name, updatedAt }: DnsZoneRecord) {
    const status = catalog.get(dnsSyncRecords.key(name));
    return status?.settingsAt === updatedAt ? status : undefined;
  }

  /** Gives the mesh exactly these TXT records among the names in `scope`, and no others. */
  async function write(
    access: ProviderAccess,
    { zone, challenges }: Pick<WantedZone, 'zone' | 'challenges'>,
    scope: (name: string) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const found = await dnsProvider.read(access, zone, signal);
    const plan = planChanges({ zone, meshId, names: [], addresses: [], challenges }, found.entries);
    const changes = [...plan.changes, ...plan.unused].filter(({ name }) => scope(name));
    const refused = await applyChanges(changes, (batch) => dnsProvider.apply(access, found, batch, signal));
    const [problem] = [...plan.conflicts, ...refused];
    if (problem !== undefined) throw new ShoalError('conflict', problem.reason);
  }

  return {
    /** Checks that the credentials can create and delete a record. */
    async checkCredentials(zone: string, values: DnsZoneValues, signal: AbortSignal): Promise<void> {
      const name = `_shoal-check.${zone}`;
      for (const challenges of [[{ name, value: 'check' }], []])
        await write(accessOf(values), { zone, challenges }, (each) => each === name, signal);
    },

    /** Waits a few seconds for the result of a zone's first update. */
    async whenSynced(name: string, signal: AbortSignal): Promise<void> {
      for (let polls = 0; polls < FIRST_SYNC.polls; polls++) {
        const zone = catalog.get(dnsZoneRecords.key({ name }));
        if (zone === undefined || statusOf(zone) || !(await pause(clock, FIRST_SYNC.periodMs, signal))) return;
      }
    },

    /** Deletes the records that this mesh has created in a zone. */
    async deleteRecords(record: DnsZoneRecord, signal: AbortSignal): Promise<void> {
      const zone = record.name;
      const zones = readDnsZones(catalog);
      if (!view.conditions().majority) throw new ShoalError('not-ready', msg('dns-sync.no-majority'));
      const isInZone = (name: string) => dnsZoneOf(zones, name)?.name === zone;
      await write(storedAccessOf(cipher, record), { zone, challenges: [] }, isInZone, signal);
    },

    /** Returns what is wrong with a zone, or undefined before its first update. */
    lastCheckOf(zone: DnsZoneRecord): { readonly problems: readonly DnsProblem[] } | undefined {
      if (outsidePauseOf(catalog) !== undefined) return { problems: [warning(msg('offsite-restore.paused'))] };
      if (!view.conditions().majority)
        return { problems: [toDetail(msg('dns-sync.no-majority'), dnsSyncLimits.detailLength)] };
      const status = statusOf(zone);
      if (status === undefined) return undefined;
      const count = status.problemCount - status.problems.length;
      return {
        problems: [
          ...(status.error ? [status.error] : []),
          ...status.problems.map(({ name: _name, ...problem }) => problem),
          ...(count > 0 ? [warning(msg('dns-sync.more-problems', { count }))] : []),
        ],
      };
    },
  };
}
