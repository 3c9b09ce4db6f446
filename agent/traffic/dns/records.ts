import { DnsChallengeRecord } from '../../../protocol/schemas/traffic/dns.ts';
import { DnsSyncRecord } from '../../../protocol/schemas/traffic/dns-sync.ts';
import { DnsCheckRecord, dnsZones } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** The zones that the mesh serves or keeps up to date. */
export const dnsZoneRecords = resourceRecords(dnsZones);

/** The status of each zone that a provider answers for. The zone's steward writes it. */
export const dnsSyncRecords = defineRecordKind({
  name: 'dnssyncs',
  schema: DnsSyncRecord,
  path: (zone: string) => zone,
  topics: ['apps', 'hosts'],
});

/** The DNS-01 challenges of unfinished orders. They expire, in case the host that wrote one dies before it can delete it. */
export const dnsChallengeRecords = defineRecordKind({
  name: 'dnschallenges',
  schema: DnsChallengeRecord,
  path: (name: string, value: string) => `${name}/${value}`,
  idOf: (challenge) => [challenge.name, challenge.value] as const,
  retention: { maxAgeMs: 3_600_000 },
});

/** The last check of each zone that the mesh serves. */
export const dnsCheckRecords = defineRecordKind({
  name: 'dnschecks',
  schema: DnsCheckRecord,
  path: (zone: string) => zone,
  topics: ['hosts'],
});
