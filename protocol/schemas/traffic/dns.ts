import Type from 'typebox';
import { HostIdSchema, Name } from '../foundation/common.ts';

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

/** The TXT record of one DNS-01 challenge (RFC 8555, section 8.4). One name can have several at once. */
export const DnsChallengeRecord = Type.Object({
  /** The full name of the TXT record. */
  name: Type.String({ pattern: '^_acme-challenge\\.[a-z0-9_.-]+$', maxLength: 253 }),
  value: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }),
});
export type DnsChallengeRecord = Type.Static<typeof DnsChallengeRecord>;
