import Type from 'typebox';
import { Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DnsZoneName, dnsLimits, ExternalProviderRecord, NameServerRecord, Rfc2136Settings } from './dns.ts';

export const DnsProblem = Type.Object({
  ...detailOf(512).properties,
  isWarning: Type.Optional(Type.Boolean({ description: 'The DNS zone works, or a part of it could not be checked.' })),
});
export type DnsProblem = Type.Static<typeof DnsProblem>;

/** The result of the last check of a delegation. It is only written when it changes. */
export const DnsCheckRecord = Type.Object({
  /** The `updatedAt` of the DNS zone that was checked. */
  settingsAt: Timestamp,
  /** Whether the parent zone names one of the mesh's name servers. Absent if its servers did not respond. */
  isDelegated: Type.Optional(Type.Boolean()),
  problems: Type.Array(DnsProblem, { maxItems: dnsLimits.problems }),
});
export type DnsCheckRecord = Type.Static<typeof DnsCheckRecord>;

export const NameServer = Type.Object({
  ...NameServerRecord.properties,
  addresses: Type.Array(Type.String()),
  state: Type.Enum(['alive', 'down', 'removed']),
});
export type NameServer = Type.Static<typeof NameServer>;

export const DnsRecord = Type.Object({
  name: Type.String(),
  type: Type.Enum(['NS', 'A', 'AAAA']),
  value: Type.String(),
});
export type DnsRecord = Type.Static<typeof DnsRecord>;

/** A DNS zone as returned by the API. */
export const DnsZone = Type.Object(
  {
    name: DnsZoneName,
    provider: Type.Enum(['mesh', 'rfc2136', 'cloudflare'], { description: 'Who answers the queries.' }),
    rfc2136: Type.Optional(Rfc2136Settings),
    state: Type.Enum(['unchecked', 'ok', 'warning', 'failing']),
    problems: Type.Array(DnsProblem),
    addresses: Type.Array(Type.String(), { description: 'The addresses of the ingress hosts that are serving.' }),
    nameServers: Type.Array(NameServer, { description: 'Empty unless the mesh answers.' }),
    records: Type.Array(DnsRecord, { description: 'The records to create in the parent zone.' }),
  },
  { $id: 'DnsZone' },
);
export type DnsZone = Type.Static<typeof DnsZone>;

const keepDomain = Type.Optional(
  Type.Boolean({ description: 'Without this, a new DNS zone becomes the ingress domain if there is none.' }),
);

export const DnsServeRequest = requestBody('DnsServeRequest', {
  nameServers: Type.Optional(
    Type.Array(
      Type.Object(
        {
          host: Type.String({ minLength: 1, maxLength: 128, description: 'The name or id of a host.' }),
          name: Type.Optional(Type.String({ maxLength: 253, description: 'Its name in DNS. Default: nsN.ZONE.' })),
        },
        { additionalProperties: false },
      ),
      {
        maxItems: dnsLimits.nameServers,
        description:
          'Default: up to three hosts. An existing DNS zone keeps its name servers, and replaces removed hosts.',
      },
    ),
  ),
  keepDomain,
});
export type DnsServeRequest = Type.Static<typeof DnsServeRequest>;

const zoneCommand = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  command(kind, { zone: DnsZoneName, ...properties });

export const dnsZoneCommands = [
  /** The receiving member chooses the name servers, because that needs the state of the hosts. */
  zoneCommand('dns-zone.serve', {
    nameServers: Type.Array(NameServerRecord, { minItems: 2, maxItems: dnsLimits.nameServers }),
    keepDomain,
  }),
  /** The receiving member checks and encrypts the secret. */
  zoneCommand('dns-zone.connect', { provider: ExternalProviderRecord }),
  zoneCommand('dns-zone.delete', {}),
] as const;
