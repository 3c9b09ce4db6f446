// A trusted certificate is an upload or one from ACME. Its successor for a name is another one that covers the name and expires later.
// None of this depends on the time, so the expiry of a certificate changes nothing about who must replace it.

import type { IssuedRecord, UploadRecord } from '../../../../protocol/schemas/traffic/certificate.ts';
import { issuedRecords } from '../records.ts';
import type { Inventory } from './inventory.ts';
import { isWildcard, wildcardOf } from './names.ts';

export type TrustedRecord = UploadRecord | IssuedRecord;

/** Returns the names in use that a certificate covers. */
export function coveredNames({ names }: Inventory, certificate: TrustedRecord): string[] {
  const listed = new Set('names' in certificate ? certificate.names : [certificate.name]);
  if (!listed.values().some(isWildcard)) return [...listed].filter((name) => names.has(name));
  return [...names].filter((name) => listed.has(name) || listed.has(wildcardOf(name)));
}

export function hasSuccessor({ view, uploads }: Inventory, { notAfter }: TrustedRecord, name: string): boolean {
  return [name, wildcardOf(name)].some(
    (listed) =>
      (view.get(issuedRecords.key('acme', listed))?.notAfter ?? '') > notAfter ||
      uploads.some((upload) => upload.notAfter > notAfter && upload.names.includes(listed)),
  );
}

/** Returns the names in use that are left with the mesh's CA once a certificate has expired. */
export const namesLosingTrust = (inventory: Inventory, certificate: TrustedRecord): string[] =>
  coveredNames(inventory, certificate).filter((name) => !hasSuccessor(inventory, certificate, name));
