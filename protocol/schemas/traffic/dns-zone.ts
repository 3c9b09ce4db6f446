import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { DnsZoneName, dnsLimits, NameServerRecord } from './dns.ts';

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
  state: Type.Enum(['healthy', 'down', 'removed']),
});
export type NameServer = Type.Static<typeof NameServer>;

export const DnsRecord = Type.Object({
  name: Type.String(),
  type: Type.Enum(['NS', 'A', 'AAAA']),
  value: Type.String(),
});
export type DnsRecord = Type.Static<typeof DnsRecord>;

const states = {
  unchecked: ['idle', 'Not checked yet'],
  ok: ['ok', 'OK'],
  warning: ['warn', 'Warning'],
  failing: ['bad', 'Failing'],
} as const;
const byMesh = { provider: ['mesh'] };
const byRfc2136 = { provider: ['rfc2136'] };
const Secret = Type.String({ pattern: '^[!-~]+$', maxLength: 1_024 });

export const dnsZones = resource('dns-zone', {
  noun: 'DNS zone',
  purpose:
    'Leads the names of your routes only to the hosts that are serving. With fixed DNS records, visitors who get the address of a lost host see errors.',
  deletion:
    'If the mesh serves it, its names stop resolving, unless you have replaced its NS records in the parent zone. At a provider, its records stay, and no longer follow the hosts.',
  collection: {
    command: 'dns',
    max: { mesh: dnsLimits.zones },
    name: { schema: DnsZoneName, label: 'DNS zone', example: 'apps.example.com' },
    deleteOptions: {
      deleteRecords: field(Type.Boolean(), {
        label: 'Also delete the records that Shoal has created at the provider',
        help: 'Their names stop resolving.',
      }),
    },
  },
  examples: [
    'shoal dns set apps.example.com',
    'shoal dns set apps.example.com --name-server h1=dns1.example.com --name-server h4=dns2.example.com',
    'shoal dns set example.com --provider cloudflare',
    'shoal dns set example.com --server ns1.example.com --key-name shoal --tsig-secret-file tsig.txt',
  ],
  fields: {
    provider: field(Type.Enum(['mesh', 'cloudflare', 'rfc2136']), {
      label: 'Provider',
      help: 'The mesh answers for every name in the DNS zone, and has no MX or other records, so use a subdomain. At another provider, Shoal changes only the records that it has created.',
      default: 'mesh',
      labels: { mesh: 'This mesh', cloudflare: 'Cloudflare', rfc2136: 'RFC 2136 (BIND, Knot, PowerDNS)' },
    }),
    nameServerHosts: field(Type.Array(Type.String({ maxLength: 384 }), { maxItems: dnsLimits.nameServers }), {
      label: 'Name servers',
      help: 'At least two, each as HOST or HOST=NAME. Without them, Shoal chooses up to three hosts, as nsN.ZONE. It replaces a removed host only when you save the DNS zone again.',
      flag: 'name-server',
      when: byMesh,
      example: ['h1', 'h2=dns2.example.com'],
    }),
    keepDomain: field(Type.Boolean(), {
      label: 'Keep the ingress domain',
      isRare: true,
      help: 'Without this, a new DNS zone becomes the ingress domain if there is none.',
      when: byMesh,
    }),
    apiToken: secret(
      field(Secret, {
        label: 'API token',
        help: 'It needs the permissions Zone Read and DNS Edit for the DNS zone.',
        isRequired: true,
        when: { provider: ['cloudflare'] },
        example: 'API_TOKEN',
      }),
    ),
    server: field(Type.String({ maxLength: 260 }), {
      label: 'Primary server',
      help: 'HOST or HOST:PORT.',
      isRequired: true,
      when: byRfc2136,
      example: 'ns1.example.com',
    }),
    keyName: field(Type.String({ pattern: '^\\w[\\w.-]*$', maxLength: 253 }), {
      label: 'Key name',
      isRequired: true,
      when: byRfc2136,
      example: 'shoal',
    }),
    // RFC 8945, section 6.
    algorithm: field(Type.Enum(['hmac-sha256', 'hmac-sha384', 'hmac-sha512']), {
      label: 'Algorithm',
      isRare: true,
      default: 'hmac-sha256',
      labels: { 'hmac-sha256': 'HMAC-SHA256', 'hmac-sha384': 'HMAC-SHA384', 'hmac-sha512': 'HMAC-SHA512' },
      when: byRfc2136,
    }),
    tsigSecret: secret(
      field(Secret, {
        label: 'TSIG secret',
        help: 'In base64. The key must be allowed to transfer and update the DNS zone.',
        isRequired: true,
        when: byRfc2136,
        example: 'c2VjcmV0',
      }),
      { sentTo: ['server'] },
    ),
    takeOverFrom: field(Type.String({ pattern: '^[\\w-]{1,32}$' }), {
      label: 'Take over from mesh',
      isRare: true,
      help: 'The id of a mesh whose records this one replaces, for example after a restore.',
      flag: 'take-over',
      when: { provider: ['cloudflare', 'rfc2136'] },
      example: 'MESH-ID',
    }),
  },
  infer({ apiToken, server }) {
    if (apiToken) return { provider: 'cloudflare' as const };
    return server ? { provider: 'rfc2136' as const } : {};
  },
  derived: { chosenNameServers: Type.Array(NameServerRecord, { maxItems: dnsLimits.nameServers }) },
  status: {
    state: Type.Enum(['unchecked', 'ok', 'warning', 'failing'], { description: 'The result of the last check.' }),
    problems: Type.Array(DnsProblem),
    addresses: Type.Array(Type.String(), { description: 'The addresses of the ingress hosts that are serving.' }),
    nameServers: Type.Array(NameServer, { description: 'Empty unless the mesh answers.' }),
    records: Type.Array(DnsRecord, { description: 'The records to create in the parent zone.' }),
    notes: Type.Array(detailOf(1_024), { description: 'How other names can use the DNS zone.' }),
  },
  computed: {
    chosenNameServers: {
      label: 'Served by',
      value: ({ nameServers, server, provider }) =>
        nameServers.map(({ hostName }) => hostName).join(', ') || (server ?? provider),
    },
    state: { label: 'State', states, value: ({ state }) => state },
    addresses: { label: 'Addresses', value: ({ addresses }) => addresses },
  },
  columns: ['chosenNameServers', 'state', 'addresses'],
  tables: {
    nameServers: {
      label: 'Name servers',
      columns: [
        { label: 'Name', value: ({ name }) => name },
        { label: 'Host', value: ({ hostName }) => hostName },
        {
          label: 'State',
          states: { healthy: ['ok', 'healthy'], down: ['warn', 'down'], removed: ['bad', 'removed'] },
          value: ({ state }) => state,
        },
      ],
    },
    records: {
      label: 'Records that must exist in the parent zone, at your registrar or DNS provider',
      columns: [
        { label: 'Name', value: ({ name }) => `${name}.` },
        { label: 'Type', value: ({ type }) => type },
        { label: 'Value', value: ({ type, value }) => (type === 'NS' ? `${value}.` : value) },
      ],
    },
    notes: { label: 'Other names', columns: [{ label: 'Note', value: (note) => note }] },
    problems: {
      label: 'Problems',
      columns: [
        { label: 'State', states, value: ({ isWarning }) => (isWarning ? 'warning' : 'failing') },
        { label: 'Problem', value: (problem) => problem },
      ],
    },
  },
});

export type DnsZoneRecord = TypeOf<typeof dnsZones, 'record'>;
export type DnsZoneValues = TypeOf<typeof dnsZones, 'values'>;
export type DnsZone = TypeOf<typeof dnsZones, 'item'>;
