import Type from 'typebox';
import { TSIG_ALGORITHMS } from '../../tsig-algorithms.ts';
import { EncryptedSecret, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';

export const dnsLimits = {
  /** Zones in one mesh. */
  zones: 16,
  /** Name servers of one DNS zone. */
  nameServers: 8,
  /** The problems that one check of a DNS zone reports. */
  problems: 16,
} as const;

/** A lowercase DNS name without a trailing dot. Every DNS zone can be the ingress domain, which has the same maximum length. */
export const DnsZoneName = Type.String({ pattern: '^[a-z0-9][a-z0-9.-]*$', maxLength: 189 });

/** A host that answers for a DNS zone under `name`. Only a user changes these, because the registrar's records must follow. */
export const NameServerRecord = Type.Object({
  name: Type.String({ maxLength: 253 }),
  hostId: HostIdSchema,
  /** Names the host in messages after it has been removed from the mesh. */
  hostName: Name,
});
export type NameServerRecord = Type.Static<typeof NameServerRecord>;

export const takeOverFrom = Type.Optional(
  Type.String({ pattern: '^[\\w-]{1,32}$', description: 'The id of a mesh whose records this one replaces.' }),
);

export const Rfc2136Settings = Type.Object({
  server: Type.String({ maxLength: 260, description: '`HOST` or `HOST:PORT` of the primary server.' }),
  keyName: Type.String({ pattern: '^\\w[\\w.-]*$', maxLength: 253 }),
  algorithm: Type.Enum(TSIG_ALGORITHMS),
});

/** A provider whose records the mesh updates. The secret is the TSIG key or the API token. */
export const ExternalProviderRecord = Type.Union([
  Type.Object({
    type: Type.Literal('rfc2136'),
    ...Rfc2136Settings.properties,
    takeOverFrom,
    encryptedSecret: EncryptedSecret,
  }),
  Type.Object({ type: Type.Literal('cloudflare'), takeOverFrom, encryptedSecret: EncryptedSecret }),
]);
export type ExternalProviderRecord = Type.Static<typeof ExternalProviderRecord>;

/** Who answers the queries for a DNS zone. */
export const DnsProviderRecord = Type.Union([
  Type.Object({
    type: Type.Literal('mesh'),
    nameServers: Type.Array(NameServerRecord, { minItems: 1, maxItems: dnsLimits.nameServers }),
  }),
  ...ExternalProviderRecord.anyOf,
]);
export type DnsProviderRecord = Type.Static<typeof DnsProviderRecord>;

/** A DNS zone whose names lead to the ingress hosts. */
export const DnsZoneRecord = Type.Object({ name: DnsZoneName, provider: DnsProviderRecord, updatedAt: Timestamp });
export type DnsZoneRecord = Type.Static<typeof DnsZoneRecord>;

/** The TXT record of one DNS-01 challenge (RFC 8555, section 8.4). One name can have several at once. */
export const DnsChallengeRecord = Type.Object({
  /** The full name of the TXT record. */
  name: Type.String({ pattern: '^_acme-challenge\\.[a-z0-9_.-]+$', maxLength: 253 }),
  value: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }),
});
export type DnsChallengeRecord = Type.Static<typeof DnsChallengeRecord>;
