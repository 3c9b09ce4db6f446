import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { ingressSettingsRecord } from '../ingress/records.ts';
import { deleteZone, serveZone } from './core/zone-decisions.ts';
import { connectZone } from './providers/core/connect-zone.ts';
import { dnsZoneRecords } from './records.ts';

/** The steward of the routes also decides the zones, because a zone reserves names and can set the ingress domain. */
const common = {
  action: 'ingress.set',
  resource: meshResource,
  stewardKey: () => ingressSettingsRecord.key(),
  references: ({ zone }: { readonly zone: string }) => [ingressSettingsRecord.key(), dnsZoneRecords.key(zone)],
} as const;

export const dnsCommands = [
  defineCommand('dns-zone.serve', {
    ...common,
    decide: serveZone,
    event: ({ zone, nameServers }) => ({
      kind: 'dns-zone.set',
      message: msg('dns.zone-served', { zone, hosts: nameServers.map(({ hostName }) => hostName) }),
    }),
  }),
  defineCommand('dns-zone.connect', {
    ...common,
    decide: connectZone,
    event: ({ zone, provider }) => ({
      kind: 'dns-zone.set',
      message: msg('dns-sync.connected', { zone, provider: provider.type }),
    }),
  }),
  defineCommand('dns-zone.delete', {
    ...common,
    decide: deleteZone,
    event: ({ zone }) => ({ kind: 'dns-zone.deleted', message: msg('dns.zone-deleted', { zone }) }),
  }),
];
