import { copyDetail, toDetail } from '../../../../protocol/messages/message.ts';
import {
  type Certificate,
  certificateLimits,
  type IssuedRecord,
  type StoredCertificate,
} from '../../../../protocol/schemas/traffic/certificate.ts';
import { issuedRecords } from '../records.ts';
import { automaticFor, type Inventory, isExpired, issuedFor, uploadFor } from './inventory.ts';
import { wildcardOf } from './names.ts';
import { needsAcmeCertificate, orderOf, renewAtMs, usesAcme } from './renewal.ts';
import { whyNotOrdered } from './warnings.ts';

/** Lists the certificates as users see them: every upload, and the preferred automatic certificate of each name. */
export function listCertificates(inventory: Inventory): readonly Certificate[] {
  const { view, names, uploads, nowMs } = inventory;
  const active = new Set([...names].map((name) => uploadFor(inventory, name)));
  const wanted = new Set([...names].flatMap((name) => [name, wildcardOf(name)]));
  const uploaded = uploads.map(
    (upload): Certificate => ({
      name: upload.name,
      names: upload.names,
      source: 'uploaded',
      ...validityOf(
        upload,
        nowMs,
        active.has(upload),
        upload.names.some((name) => wanted.has(name)),
      ),
    }),
  );
  const issuedNames = new Set(view.listReadable(issuedRecords.prefix()).map(({ value }) => value.name));
  const automatic = [...issuedNames].flatMap((name) => issuedFor(inventory, name) ?? []);
  const withoutUpload = [...names].filter((name) => uploadFor(inventory, name) === undefined);
  const served = new Set(withoutUpload.map((name) => automaticFor(inventory, name)?.name));
  return [...uploaded, ...automatic.map((issued) => describeIssued(inventory, issued, served.has(issued.name)))];
}

function describeIssued(inventory: Inventory, issued: IssuedRecord, isActive: boolean): Certificate {
  const { name, source } = issued;
  const isWanted = inventory.names.has(name);
  const isRenewed = source === 'acme' ? usesAcme(inventory, name) : isWanted;
  const obstacle = isActive && source === 'mesh-ca' && inventory.acme && whyNotOrdered(inventory, name);
  return {
    name,
    names: [name],
    source,
    ...(source === 'acme' && { challenge: issued.challenge ?? 'http-01' }),
    ...validityOf(issued, inventory.nowMs, isActive, isWanted),
    ...(obstacle && { problem: toDetail(obstacle, certificateLimits.detailLength) }),
    ...(isRenewed ? { renewAt: new Date(renewAtMs(issued)).toISOString() } : {}),
    ...(!obstacle && needsAcmeCertificate(inventory, name) ? { order: progressOf(inventory, name) } : {}),
  };
}

function progressOf(inventory: Inventory, name: string): NonNullable<Certificate['order']> {
  const order = orderOf(inventory, name);
  if (order === undefined) return { attempts: 0, detail: '' };
  return { attempts: order.attempts, nextAttemptAt: order.nextAttemptAt, ...copyDetail(order) };
}

function validityOf(certificate: StoredCertificate, nowMs: number, isActive: boolean, isWanted: boolean) {
  const { issuer, notBefore, notAfter } = certificate;
  const use = useOf(isActive, isWanted);
  return { state: isExpired(certificate, nowMs) ? 'expired' : use, issuer, notBefore, notAfter } as const;
}

function useOf(isActive: boolean, isWanted: boolean): 'active' | 'standby' | 'unused' {
  if (isActive) return 'active';
  return isWanted ? 'standby' : 'unused';
}
