import { fromDetail } from '../../../../protocol/messages/message.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { dnsCheckRecords, dnsSyncRecords } from '../records.ts';
import { dnsZoneOf, readDnsZones } from './zones.ts';

export const CHALLENGE_LABEL = '_acme-challenge';
const RECORD_NAME = /^_acme-challenge(\.[a-z0-9_-]{1,63})+$/;
const NAME_LENGTH_MAX = 253;

/** Returns the zone of a challenge's TXT record, with its known problems. Returns undefined if no zone can have that record. */
export function challengeTargetAt(view: CatalogView, recordName: string) {
  const zone = dnsZoneOf(readDnsZones(view), recordName);
  if (zone === undefined || recordName.length > NAME_LENGTH_MAX || !RECORD_NAME.test(recordName)) return undefined;
  const failures =
    zone.provider === 'mesh'
      ? (view.get(dnsCheckRecords.key(zone.name))?.problems ?? []).filter(({ isWarning }) => !isWarning)
      : [view.get(dnsSyncRecords.key(zone.name))?.error ?? []].flat();
  return { dnsZone: zone.name, recordName, problems: failures.map(fromDetail) };
}
