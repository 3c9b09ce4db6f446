// A certificate is one problem from its warning until it is replaced or removed. Its expiry changes the text, but not the kind or the subject.

import { limits } from '../../../protocol/limits.ts';
import { fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import type { IssuedRecord, StoredCertificate, UploadRecord } from '../../../protocol/schemas/traffic/certificate.ts';
import type { Finding } from '../../foundation/hosts/extension-points.ts';
import { type Inventory, isExpired, issuedFor, uploadFor } from './core/inventory.ts';
import { orderOf, usesAcme } from './core/renewal.ts';
import { coveredNames, hasSuccessor, namesLosingTrust, type TrustedRecord } from './core/successors.ts';
import { whyNotOrdered } from './core/warnings.ts';
import { issuedRecords } from './records.ts';

const NAMES_SHOWN = 5;

/** Returns when to warn about an automatic certificate: 14 days before expiry, or in the last sixth of a shorter lifetime, when renewal is overdue. */
export const warnAtMs = ({ notBefore, notAfter }: Pick<StoredCertificate, 'notBefore' | 'notAfter'>): number =>
  Date.parse(notAfter) - Math.min(limits.expiryWarningMs, (Date.parse(notAfter) - Date.parse(notBefore)) / 6);

/** Finds the certificates that expire soon or have expired, and that nothing replaces. */
export function* findExpiring(inventory: Inventory): Generator<Finding> {
  const { uploads, view, nowMs } = inventory;
  for (const upload of uploads)
    if (nowMs >= Date.parse(upload.notAfter) - limits.expiryWarningMs) yield* aboutUpload(inventory, upload);
  for (const { value: issued } of view.listReadable(issuedRecords.prefix())) {
    if (nowMs < warnAtMs(issued)) continue;
    if (issued.source === 'acme') yield* aboutAcme(inventory, issued);
    else if (isOnlyCertificate(inventory, issued)) yield describe(inventory, issued, []);
  }
}

const isOnlyCertificate = (inventory: Inventory, { name }: IssuedRecord): boolean =>
  inventory.names.has(name) && issuedFor(inventory, name)?.source === 'mesh-ca' && !uploadFor(inventory, name);

function* aboutUpload(inventory: Inventory, upload: UploadRecord): Generator<Finding> {
  const advice = msg('problems.replace-upload', { name: upload.name });
  const names = namesLosingTrust(inventory, upload);
  if (names.length > 0) {
    const isOrdered = names.every((name) => inventory.acme && !whyNotOrdered(inventory, name));
    const evidence =
      failureAmong(inventory, names) ?? (isOrdered ? msg('problems.certificate-handed-over') : undefined);
    yield { ...describe(inventory, upload, names), evidence, advice };
    return;
  }
  const isUnused = coveredNames(inventory, upload).length === 0;
  if (isUnused && !upload.names.every((name) => hasSuccessor(inventory, upload, name)))
    yield { ...describe(inventory, upload, []), outcome: msg('problems.certificate-unused'), advice };
}

function* aboutAcme(inventory: Inventory, issued: IssuedRecord): Generator<Finding> {
  const { name } = issued;
  const names = namesLosingTrust(inventory, issued);
  if (names.length === 0) return;
  const finding = describe(inventory, issued, names);
  if (inventory.acme === undefined) {
    const evidence = msg('problems.certificate-not-renewed');
    yield { ...finding, evidence, advice: msg('problems.turn-on-acme', { name }) };
    return;
  }
  const evidence = failureAmong(inventory, [name, ...names]) ?? whyNotOrdered(inventory, name);
  // After the mesh has been off, the first attempt is still to come.
  const isPlanned =
    evidence === undefined && usesAcme(inventory, name) && (orderOf(inventory, name)?.attempts ?? 0) <= 1;
  yield { ...finding, evidence, advice: msg('problems.fix-renewal'), isPlanned };
}

function failureAmong(inventory: Inventory, names: readonly string[]): Message | undefined {
  const failed = names.map((name) => orderOf(inventory, name)).find((order) => order?.detail);
  return failed && fromDetail(failed);
}

/** @param names those that are left with the mesh's CA */
function describe({ nowMs }: Inventory, certificate: TrustedRecord, names: readonly string[]): Finding {
  const { name, notAfter } = certificate;
  const hasExpired = isExpired(certificate, nowMs);
  const effect = hasExpired ? 'problems.certificate-fell-back' : 'problems.certificate-will-fall-back';
  return {
    kind: 'certificate.expiring',
    subject: name,
    message: msg(hasExpired ? 'problems.certificate-expired' : 'problems.certificate-expiring', { name, notAfter }),
    outcome: names.length > 0 ? msg(effect, { names: names.slice(0, NAMES_SHOWN) }) : undefined,
    explains: names.map((key) => ({ kind: 'certificate.failed', key })),
  };
}
