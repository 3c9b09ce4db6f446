import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type AuthorityRecord,
  acme,
  certificateLimits,
  type UploadRecord,
} from '../../../../protocol/schemas/traffic/certificate.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { notFound } from '../../../foundation/resources/core/items.ts';
import { acmeAccountRecord, acmeRecord, authorityRecords, issuedRecords, uploadRecords } from '../records.ts';
import { authoritiesOf } from './inventory.ts';

/** The body is empty because it is stored for retries, and these records contain keys. */
const write = (key: string, value: object | undefined): Verdict => ({
  ok: true,
  writes: [{ key, value }],
  body: {},
  primaryKey: key,
});
const keep = (key: string): Verdict => ({ ok: true, writes: [], body: {}, primaryKey: key });
const updated = (context: DecideContext) => ({ updatedAt: timestamp(context), updatedBy: context.actor.id });

/** Adds an uploaded certificate, or replaces the one with the same name. */
export function putUpload(command: CommandOf<'certificate.put'>, view: CatalogView, context: DecideContext): Verdict {
  const { certificate: name, names, stored } = command;
  const key = uploadRecords.key(name);
  if (view.get(key) === undefined && view.listReadable(uploadRecords.prefix()).length >= certificateLimits.uploads) {
    return refuse('conflict', msg('certificates.too-many-uploads', { max: certificateLimits.uploads }));
  }
  return write(key, { name, names, ...stored, ...updated(context) } satisfies UploadRecord);
}

/** Returns the key of the certificate that a user can delete. Only the name of an ACME certificate has a dot. */
export const deletableKeyOf = (name: string) =>
  /[.*]/.test(name) ? issuedRecords.key('acme', name) : uploadRecords.key(name);

/** Deletes an upload, or an ACME certificate while ACME is off. Otherwise Shoal would only order that again. */
export function deleteCertificate({ certificate: name }: CommandOf<'certificate.delete'>, view: CatalogView): Verdict {
  const key = deletableKeyOf(name);
  const isRenewed = issuedRecords.owns(key) && view.get(acmeRecord.key()) !== undefined;
  if (view.get<unknown>(key) === undefined || isRenewed)
    return refuse('not-found', msg('certificates.upload-not-found', { name }));
  return write(key, undefined);
}

/** Ends the back-off of all orders. An order's back-off counts only for the version of the setting that it was placed with. */
export function retryOrders(_command: CommandOf<'acme.retry'>, view: CatalogView, context: DecideContext): Verdict {
  const settings = view.get(acmeRecord.key());
  if (settings === undefined) return refuse('conflict', notFound(acme));
  return write(acmeRecord.key(), { ...settings, ...updated(context) });
}

/** Stores the proposed CA unless the mesh has one. Either way the sender receives the mesh's CA, as the primary record. */
export function createAuthority(command: CommandOf<'ca.create'>, view: CatalogView, context: DecideContext): Verdict {
  const [existing] = authoritiesOf(view);
  if (existing !== undefined) return keep(authorityRecords.key(existing.id));
  const { id, stored } = command;
  return write(authorityRecords.key(id), { id, ...stored, createdAt: timestamp(context) } satisfies AuthorityRecord);
}

/** Replaces the CA, and the ACME account key, whose holder could order certificates for every name that the ingress serves. */
export function replaceAuthority(command: CommandOf<'ca.replace'>, view: CatalogView, context: DecideContext): Verdict {
  const { id, stored, newAccount } = command;
  const old = authoritiesOf(view);
  const generation = (old[0]?.generation ?? 0) + 1;
  const accountKey = acmeAccountRecord.key();
  const primaryKey = authorityRecords.key(id);
  const writes = [
    ...old.map((authority) => ({ key: authorityRecords.key(authority.id), value: undefined })),
    { key: primaryKey, value: { id, ...stored, generation, createdAt: timestamp(context) } satisfies AuthorityRecord },
    ...(view.get(accountKey) === undefined ? [] : [{ key: accountKey, value: newAccount }]),
  ];
  return { ok: true, writes, body: {}, primaryKey };
}
