import {
  AcmeAccount,
  AuthorityRecord,
  acme,
  consoleDomain,
  IssuedRecord,
  OrderRecord,
  UploadRecord,
} from '../../../protocol/schemas/traffic/certificate.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** A key cannot contain `*`, and a name cannot start with `_`. */
const segmentOf = (name: string): string => name.replace('*', '_');

/** Returns the name in the key of a certificate or an order. */
export const nameIn = (key: string): string => key.slice(key.lastIndexOf('/') + 1).replace(/^_/, '*');

/** The mesh's CA. Each has its own key, so that a CA created during a partition cannot overwrite an older one. */
export const authorityRecords = defineRecordKind({
  name: 'authorities',
  schema: AuthorityRecord,
  path: (id: string) => id,
  idOf: (authority) => [authority.id] as const,
  topics: ['apps'],
});

/** The steward of this key creates the CA. */
export const AUTHORITY_STEWARD_KEY = 'authorities';

/** Certificates from ACME and from the mesh's CA, one per source and name. */
export const issuedRecords = defineRecordKind({
  name: 'certificates',
  schema: IssuedRecord,
  path: (source: IssuedRecord['source'], name: string) => `${source}/${segmentOf(name)}`,
  idOf: (issued) => [issued.source, issued.name] as const,
  topics: ['apps'],
});

export const uploadRecords = defineRecordKind({
  name: 'uploadedcerts',
  schema: UploadRecord,
  path: (name: string) => name,
  idOf: (upload) => [upload.name] as const,
  topics: ['apps'],
});

/** Unfinished ACME orders. They have their own records, so that a failure never overwrites a certificate. */
export const orderRecords = defineRecordKind({
  name: 'orders',
  schema: OrderRecord,
  path: segmentOf,
  idOf: (order) => [order.name] as const,
  topics: ['apps'],
  isDroppedByRestore: true,
});

export const consoleRecord = resourceRecords(consoleDomain);
export const acmeRecord = resourceRecords(acme);
export const acmeAccountRecord = defineRecordKind({ name: 'settings/acme-account', schema: AcmeAccount });

/** The steward of this key issues, orders and deletes the certificates of a name. */
export const stewardKeyOf = (name: string): string => `certificates/${segmentOf(name)}`;
