import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { dnsZones } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { ResourcesApi } from '../../foundation/resources/api.ts';
import type { HooksOf } from '../../foundation/resources/serve-resource.ts';
import { invalidField, serveResource } from '../../foundation/resources/serve-resource.ts';
import { ingressSettingsRecord } from '../ingress/records.ts';
import type { DnsApi } from './api.ts';
import { decideZone, refuseCredentials, refuseZone } from './core/zone-decisions.ts';

const hooks: HooksOf<typeof dnsZones, DnsApi & ResourcesApi> = {
  topics: ['apps'],
  // The steward of the routes also decides the zones, because a zone reserves names and can set the ingress domain.
  stewardKey: ingressSettingsRecord.key(),
  references: [ingressSettingsRecord.key()],
  async prepare(values, { id: { name = '' }, platform, request, isDryRun, signal }) {
    const refused = refuseZone({ name, ...values }, platform.resources.view) ?? refuseCredentials(values);
    if (refused) throw new ShoalError(refused.code, refused.codedDetail, { fieldErrors: refused.fieldErrors });
    if (values.provider === 'mesh') {
      const isListGiven = 'nameServerHosts' in Object(request.body);
      return { ...values, ...platform.dnsZones.chooseNameServers(name, values.nameServerHosts, isListGiven) };
    }
    if (!isDryRun) await platform.dnsProviders.checkCredentials(name, values, signal);
    return { ...values, chosenNameServers: [] };
  },
  decide: ({ before, after }, view) => after && decideZone(after, before === undefined, view),
  async afterPut(zone, { platform, signal }) {
    if (zone.provider !== 'mesh') return platform.dnsProviders.whenSynced(zone.name, signal);
    // The zone is stored. If this fails, it stays unchecked until its steward checks it.
    await platform.dnsZones.check(zone.name).catch(() => undefined);
  },
  async beforeDelete(zone, { deleteRecords }, { platform, signal }) {
    if (!deleteRecords) return;
    if (zone.provider === 'mesh')
      throw invalidField('deleteRecords', msg('dns.no-provider-records', { zone: zone.name }));
    await platform.dnsProviders.deleteRecords(zone, signal);
  },
  present: (zones, { platform }) => zones.map((zone) => ({ ...zone, ...platform.dnsZones.statusOf(zone) })),
};

/** The DNS zones. Removing one leaves the ingress domain as it is, because other DNS records may take over. */
export const dnsZoneResource = serveResource(dnsZones, hooks);
