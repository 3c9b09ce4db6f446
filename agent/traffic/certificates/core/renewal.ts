import type {
  AcmeRecord,
  AuthorityRecord,
  ChallengeType,
  IssuedRecord,
  OrderRecord,
} from '../../../../protocol/schemas/traffic/certificate.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { issuedRecords, orderRecords } from '../records.ts';
import { type ChallengeDnsZone, type Inventory, isExpired, uploadFor } from './inventory.ts';
import { baseNameOf, isPublicName, isWildcard, wildcardOf } from './names.ts';
import { namesLosingTrust } from './successors.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** Doubling from 5 minutes gives 4 attempts in the first hour. Let's Encrypt allows 5 failures per name and hour. */
const BACK_OFF_FIRST_MS = 5 * 60_000;
const BACK_OFF_MAX_MS = 6 * HOUR_MS;
const RETRY_AFTER_MAX_MS = 7 * DAY_MS;
/** A name with an upload, or with a wildcard whose renewal fails, is ordered only this long before that certificate expires. */
const HANDOVER_MS = 7 * DAY_MS;

/** Clients that copy the CA get at least this long. */
const AUTHORITY_RENEWAL_MS = 20 * 365 * DAY_MS;

export const isAuthorityDue = ({ notAfter }: AuthorityRecord, nowMs: number): boolean =>
  Date.parse(notAfter) - nowMs < AUTHORITY_RENEWAL_MS;

/** Returns the time at two thirds of a certificate's lifetime. It is at least an hour after issuance, whatever dates the server set. */
export function renewAtMs({ notBefore, notAfter, issuedAt }: IssuedRecord): number {
  const startMs = Date.parse(notBefore);
  const endMs = Date.parse(notAfter);
  return Math.max(startMs + Math.round(((endMs - startMs) * 2) / 3), Date.parse(issuedAt) + HOUR_MS);
}

/** Returns the delay after the given number of attempts. A longer delay that the server asked for takes precedence. */
export const backOffMs = (attempts: number, retryAfterMs = 0): number =>
  Math.max(backoffMs(attempts, BACK_OFF_FIRST_MS, BACK_OFF_MAX_MS), Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));

const isCurrent = (issued: IssuedRecord | undefined, issuedBy: string | undefined, nowMs: number): boolean =>
  issued !== undefined && issued.issuedBy === issuedBy && nowMs < renewAtMs(issued);

/** Checks whether a name needs a new certificate from the mesh's CA. Every name has one, as a fallback for the other sources. */
export const needsMeshCertificate = ({ view, names, authority, nowMs }: Inventory, name: string): boolean =>
  names.has(name) && !isCurrent(view.get(issuedRecords.key('mesh-ca', name)), authority?.id, nowMs);

/** Returns a DNS zone that contains a name. */
export const dnsZoneOf = ({ dnsZones }: Inventory, name: string): ChallengeDnsZone | undefined =>
  dnsZones.find((dnsZone) => `.${baseNameOf(name)}`.endsWith(`.${dnsZone.name}`));

/** Checks whether a name needs no order of its own, because a wildcard covers it or is about to. */
export function sharesWildcard(inventory: Inventory, name: string): boolean {
  const wildcard = wildcardOf(name);
  if (wildcard === name || !usesAcme(inventory, wildcard)) return false;
  const issued = inventory.view.get(issuedRecords.key('acme', wildcard));
  const isIssued = issued !== undefined && issued.issuedBy === inventory.acme?.directory;
  if (isIssued && inventory.nowMs < Math.max(renewAtMs(issued), Date.parse(issued.notAfter) - HANDOVER_MS)) return true;
  const order = orderOf(inventory, wildcard);
  const hasFailed = order !== undefined && (order.detail !== '' || order.attempts > 1);
  // Outside a DNS zone, the wildcard waits for a CNAME that may never come.
  return !hasFailed && dnsZoneOf(inventory, wildcard) !== undefined;
}

/**
 * Returns the challenges of one attempt. The second is tried if the first fails. A name keeps the challenge that worked last time.
 *
 * @param dns whether the name has a DNS zone to write to, and whether that DNS zone looks reachable for the CA
 */
export function challengesFor(inventory: Inventory, name: string, dns: 'none' | 'doubtful' | 'ready'): ChallengeType[] {
  if (isWildcard(name)) return dns === 'none' ? [] : ['dns-01'];
  if (dns === 'none') return ['http-01'];
  const issued = inventory.view.get(issuedRecords.key('acme', name));
  // If a wildcard covers the name, DNS-01 has just failed for that wildcard.
  const prefersDns = issued ? issued.challenge === 'dns-01' : !usesAcme(inventory, wildcardOf(name));
  return prefersDns && dns === 'ready' ? ['dns-01', 'http-01'] : ['http-01', 'dns-01'];
}

/** Checks whether ACME is responsible for a name. */
export function usesAcme(inventory: Inventory, name: string): boolean {
  const { acme, names, nowMs } = inventory;
  if (acme === undefined || !names.has(name) || !isPublicName(name, acme.directory)) return false;
  if (isWildcard(name) ? inventory.dnsZones.length === 0 : sharesWildcard(inventory, name)) return false;
  const upload = uploadFor(inventory, name);
  return upload === undefined || isExpired(upload, nowMs + HANDOVER_MS);
}

/** Checks whether a name needs a new ACME certificate: it has none, it is due for renewal, or the directory has changed. */
export const needsAcmeCertificate = (inventory: Inventory, name: string): boolean =>
  usesAcme(inventory, name) &&
  !isCurrent(inventory.view.get(issuedRecords.key('acme', name)), inventory.acme?.directory, inventory.nowMs);

/** Returns when the ACME settings or a DNS zone last changed. Any DNS zone counts, because a CNAME may lead to it. */
export const settingsAtOf = ({ dnsZones }: Inventory, acme: AcmeRecord): string =>
  new Date(Math.max(...[acme, ...dnsZones].map(({ updatedAt }) => Date.parse(updatedAt)))).toISOString();

/** Returns the earlier attempts for a name. Attempts with older settings do not count. */
export function orderOf(inventory: Inventory, name: string): OrderRecord | undefined {
  const order = inventory.view.get(orderRecords.key(name));
  return inventory.acme && order?.settingsAt === settingsAtOf(inventory, inventory.acme) ? order : undefined;
}

/** @param nowMs the time against which the back-off is measured */
export function isOrderDue(inventory: Inventory, name: string, nowMs = inventory.nowMs): boolean {
  if (!needsAcmeCertificate(inventory, name)) return false;
  const order = orderOf(inventory, name);
  return order === undefined || Date.parse(order.nextAttemptAt) <= nowMs;
}

/** Returns the record of the next attempt. It already contains the back-off, in case the agent dies during the attempt. */
export function nextAttempt(inventory: Inventory, name: string, acme: AcmeRecord): OrderRecord {
  const before = orderOf(inventory, name);
  const attempts = (before?.attempts ?? 0) + 1;
  const nextAttemptAt = new Date(inventory.nowMs + backOffMs(attempts)).toISOString();
  return { detail: '', ...before, name, settingsAt: settingsAtOf(inventory, acme), attempts, nextAttemptAt };
}

/**
 * Returns a name's keys to delete. A certificate that is no longer renewed is kept until it expires, which is normally at least a third
 * of its lifetime later. Nothing of value is deleted, so this is safe even if `names` is incomplete. An expired ACME certificate stays while
 * nothing trusted has taken its place, because it is the record of that problem.
 */
export function obsoleteKeys(inventory: Inventory, name: string): string[] {
  const { view, names, nowMs } = inventory;
  const isRenewed = { acme: usesAcme(inventory, name), 'mesh-ca': names.has(name) };
  const keys = (['acme', 'mesh-ca'] as const).flatMap((source) => {
    const issued = view.get(issuedRecords.key(source, name));
    if (issued === undefined || !isExpired(issued, nowMs) || isRenewed[source]) return [];
    return source === 'acme' && namesLosingTrust(inventory, issued).length > 0 ? [] : issuedRecords.key(source, name);
  });
  // Removing a route and adding it again must not reset the back-off.
  const order = view.get(orderRecords.key(name));
  const isOld = order !== undefined && Date.parse(order.nextAttemptAt) + DAY_MS <= nowMs;
  return isOld && !needsAcmeCertificate(inventory, name) ? [...keys, orderRecords.key(name)] : keys;
}
