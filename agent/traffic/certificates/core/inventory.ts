import type {
  AcmeRecord,
  AuthorityRecord,
  IssuedRecord,
  StoredCertificate,
  UploadRecord,
} from '../../../../protocol/schemas/traffic/certificate.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { acmeRecord, authorityRecords, issuedRecords, uploadRecords } from '../records.ts';
import { wildcardOf } from './names.ts';

/** A certificate is replaced this long before it expires, because clocks differ. */
export const EXPIRY_MARGIN_MS = 5 * 60_000;

/** The contexts to which encrypted private keys are bound. Changing one makes the stored keys unreadable. */
export const keyPurposes = {
  authority: 'mesh CA',
  account: 'ACME account',
  certificate: (name: string) => `certificate ${name}`,
} as const;

/** A DNS zone in which the mesh can publish challenges. */
export interface ChallengeDnsZone {
  readonly name: string;
  readonly updatedAt: string;
}

/** The certificates of the mesh at one moment. Records that are looked up by name are read from `view`. */
export interface Inventory {
  readonly view: CatalogView;
  readonly nowMs: number;
  /** The names that routes serve, the console's name, and the wildcard of the ingress domain if the mesh has a DNS zone. */
  readonly names: ReadonlySet<string>;
  readonly dnsZones: readonly ChallengeDnsZone[];
  readonly authority: AuthorityRecord | undefined;
  /** Undefined unless ACME is enabled. */
  readonly acme: AcmeRecord | undefined;
  /** All uploads. The one that expires last is first, so it wins if several list the same name. */
  readonly uploads: readonly UploadRecord[];
  /** The preferred unexpired upload for each name or wildcard that one lists. */
  readonly uploadsByName: ReadonlyMap<string, UploadRecord>;
}

export function readInventory(
  view: CatalogView,
  names: ReadonlySet<string>,
  nowMs: number,
  dnsZones: readonly ChallengeDnsZone[] = [],
): Inventory {
  const uploads = view
    .listReadable(uploadRecords.prefix())
    .map(({ value }) => value)
    .sort((a, b) => compareText(b.notAfter, a.notAfter) || compareText(a.name, b.name));
  const usable = uploads.filter((upload) => !isExpired(upload, nowMs));
  return {
    view,
    nowMs,
    names,
    dnsZones,
    authority: authoritiesOf(view)[0],
    acme: view.get(acmeRecord.key()),
    uploads,
    uploadsByName: new Map(usable.toReversed().flatMap((upload) => upload.names.map((name) => [name, upload]))),
  };
}

/** Returns the CAs, by last generation and then oldest first. The first is the mesh's CA, and the others were created during a partition. */
export const authoritiesOf = (view: CatalogView): readonly AuthorityRecord[] =>
  view
    .list(authorityRecords.prefix())
    .map(({ value }) => value)
    .sort(
      (a, b) =>
        (b.generation ?? 0) - (a.generation ?? 0) || compareText(a.createdAt, b.createdAt) || compareText(a.id, b.id),
    );

export const isExpired = ({ notAfter }: Pick<StoredCertificate, 'notAfter'>, nowMs: number): boolean =>
  Date.parse(notAfter) - EXPIRY_MARGIN_MS <= nowMs;

/** Returns the unexpired upload that is served for a name. An exact name wins over a wildcard, as it does in the proxy. */
export const uploadFor = ({ uploadsByName }: Inventory, name: string): UploadRecord | undefined =>
  uploadsByName.get(name) ?? uploadsByName.get(wildcardOf(name));

/** Returns the preferred automatic certificate of a name: ACME, then the mesh's CA. It is expired only if both are. */
export function issuedFor({ view, nowMs }: Inventory, name: string): IssuedRecord | undefined {
  const found = (['acme', 'mesh-ca'] as const).flatMap((source) => view.get(issuedRecords.key(source, name)) ?? []);
  return found.find((issued) => !isExpired(issued, nowMs)) ?? found[0];
}

/**
 * Returns the automatic certificate that is served for a name. An ACME wildcard replaces the name's own ACME certificate while the
 * wildcard is renewed, and one from the mesh's CA until the wildcard expires.
 */
export function automaticFor(inventory: Inventory, name: string): IssuedRecord | undefined {
  const own = issuedFor(inventory, name);
  const wildcard = inventory.view.get(issuedRecords.key('acme', wildcardOf(name)));
  if (wildcard === undefined || isExpired(wildcard, inventory.nowMs)) return own;
  const isRenewed = inventory.names.has(wildcard.name) && inventory.dnsZones.length > 0;
  return isRenewed || own?.source !== 'acme' || isExpired(own, inventory.nowMs) ? wildcard : own;
}

/**
 * Returns the certificates to serve, most preferred first. The proxy prefers an exact name to a wildcard, so the automatic
 * certificate of a name is left out if an upload or an ACME wildcard covers that name.
 */
export function selectServed(inventory: Inventory): readonly (UploadRecord | IssuedRecord)[] {
  const { uploads, names, nowMs } = inventory;
  const automatic = [...names]
    .filter((name) => uploadFor(inventory, name) === undefined)
    .flatMap((name) => automaticFor(inventory, name) ?? []);
  return [...uploads, ...new Set(automatic)].filter((certificate) => !isExpired(certificate, nowMs));
}
