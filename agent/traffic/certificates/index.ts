import { createHash } from 'node:crypto';
import type { HostId } from '../../../protocol/ids.ts';
import type { AcmeAccount, Certificate } from '../../../protocol/schemas/traffic/certificate.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { skippingView } from '../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import { timedProblemCheck } from '../../foundation/hosts/extension-points.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { Implementations, WithExtensions } from '../../foundation/lib/extensions.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { MetricDefinition } from '../../foundation/lib/module.ts';
import { gauge } from '../../foundation/lib/module.ts';
import type { TlsSource } from '../../foundation/lib/tls-source.ts';
import type { Acme } from './acme.ts';
import { AcmeOrders } from './acme-orders.ts';
import type { CertificatesApi } from './api.ts';
import type { CertificateSource } from './certificate-source.ts';
import { certificateCommands, certificateResources } from './commands.ts';
import { listCertificates } from './core/certificate-list.ts';
import type { Inventory } from './core/inventory.ts';
import { keyPurposes, readInventory } from './core/inventory.ts';
import { isServerName, isWildcard } from './core/names.ts';
import { warningOf } from './core/warnings.ts';
import { challengeDnsZones } from './extension-points.ts';
import { HostCertificates } from './host-certificates.ts';
import { MeshCa } from './mesh-ca.ts';
import { encryptKey, generateKey, parseCertificate } from './pem.ts';
import { findExpiring } from './problems.ts';
import {
  AUTHORITY_STEWARD_KEY,
  acmeAccountRecord,
  acmeRecord,
  authorityRecords,
  consoleRecord,
  issuedRecords,
  nameIn,
  orderRecords,
  stewardKeyOf,
  uploadRecords,
} from './records.ts';
import { certificateRoutes, issuerRoutes } from './routes.ts';
import { ServedCertificates } from './served-certificates.ts';
import type { Signer } from './signer.ts';

export const certificatesModule = {
  resources: certificateResources,
  records: [authorityRecords, issuedRecords, uploadRecords, orderRecords, acmeAccountRecord],
  commands: certificateCommands,
  routes: [certificateRoutes, issuerRoutes],
  adds: { timedProblemCheck },
};

/** What the certificates module needs from outside. */
export interface CertificatesAdapters {
  readonly signer: Signer;
  readonly acme: Acme;
}

export type CertificatesModuleDeps = CertificatesAdapters &
  WithExtensions &
  CatalogServices &
  EventsServices &
  HostsServices & {
    readonly hostId: HostId;
    readonly clock: Clock;
    readonly log: Log;
  };

/** Creates the services that obtain, renew and select the certificates that the ingress serves. */
export function createCertificatesModule(deps: CertificatesModuleDeps) {
  const { catalog, controllers, clock } = deps;
  const stopping = new AbortController();
  let routeNames: readonly string[] = [];
  let domain: string | undefined;
  let names: ReadonlySet<string> = new Set();
  const records = catalogViewOf(catalog);
  // The certificates that are readable are served. Nothing is ordered or deleted without all records.
  const readable = skippingView(records);
  const consoleNames = (view = readable) => [view.get(consoleRecord.key())?.domain ?? []].flat();
  const dnsZones = () => deps.extensions.one(challengeDnsZones);
  const inventoryOf = (view: CatalogView) => readInventory(view, names, clock.nowMs(), dnsZones().list());
  const inventory = () => {
    // `names` lacks the name of the console while its record is unreadable.
    consoleNames(records);
    return inventoryOf(records);
  };
  const served = new ServedCertificates({ ...deps, inventory: () => inventoryOf(readable) });
  const meshCa = new MeshCa({ ...deps, inventory });
  const orders = new AcmeOrders({ ...deps, inventory, dnsZones });

  const namesChanged = new Emitter<[names: ReadonlySet<string>]>();
  const dnsZonesChanged = new Emitter();
  const updateNames = (): void => {
    const before = names;
    const canShare =
      domain !== undefined && readable.get(acmeRecord.key()) !== undefined && dnsZones().list().length > 0;
    names = new Set(
      [...routeNames, ...(canShare ? [`*.${domain}`] : [])].filter(isServerName).sort().concat(consoleNames()),
    );
    const changed = names.symmetricDifference(before);
    if (changed.size === 0) return;
    namesChanged.emit(changed);
    // At once, so that the proxy never gets a route without its stored certificate.
    served.refresh();
  };
  catalog.onChange((keys) => {
    if (keys.some((key) => consoleRecord.owns(key) || acmeRecord.owns(key))) updateNames();
  });
  dnsZonesChanged.on(updateNames);
  // The state of a wildcard decides whether the names below it need orders of their own.
  const affectedBy = (changed: readonly string[]) => (changed.some(isWildcard) ? 'all' : changed);

  // Renewals and deletions have days to spare, so they wait for a resync.
  const perName = {
    watches: [
      watch(namesChanged, (changed) => affectedBy([...changed])),
      watch(dnsZonesChanged),
      watchRecords(catalog, [issuedRecords, orderRecords], (key) => affectedBy([nameIn(key)])),
      watchRecords(catalog, [authorityRecords, uploadRecords, acmeRecord, acmeAccountRecord]),
      watch(deps.cipher.keyAdded),
    ],
    keys: () => [...names, ...[issuedRecords, orderRecords].flatMap((kind) => catalog.keys(kind.prefix()).map(nameIn))],
    stewardKey: stewardKeyOf,
    requires: ['synced'],
    concurrency: 1,
  } as const;
  // Separate controllers, so that a slow ACME server never delays a certificate from the mesh's CA.
  controllers.define({ ...perName, name: 'certificates', reconcile: (name, signal) => meshCa.reconcile(name, signal) });
  controllers.define({
    ...perName,
    name: 'acme-orders',
    requires: ['synced', 'resumed'],
    reconcile: (name, signal) => orders.reconcile(name, signal),
    forget: (name) => orders.forget(name),
  });
  controllers.define({
    name: 'certificate-authority',
    watches: [watchRecords(catalog, [authorityRecords]), watch(deps.cipher.keyAdded)],
    stewardKey: () => AUTHORITY_STEWARD_KEY,
    requires: ['synced'],
    async reconcile() {
      await meshCa.removeNewerAuthorities();
      await meshCa.renewAuthority();
    },
  });
  const lacksAccount = () => catalog.get(acmeRecord.key()) && !catalog.get(acmeAccountRecord.key());
  controllers.define({
    name: 'acme-account',
    watches: [watchRecords(catalog, [acmeRecord, acmeAccountRecord]), watch(deps.cipher.keyAdded)],
    stewardKey: () => acmeRecord.key(),
    requires: ['synced'],
    async reconcile() {
      const create = () => (lacksAccount() ? [{ key: acmeAccountRecord.key(), value: newAcmeAccount(deps) }] : []);
      if (lacksAccount()) await deps.steward.change(acmeRecord.key(), create);
    },
  });
  controllers.define({
    name: 'served-certificates',
    watches: [
      watchRecords(catalog, [...certificatesModule.records, acmeRecord, consoleRecord]),
      watch(namesChanged),
      watch(dnsZonesChanged),
      watch(deps.cipher.keyAdded),
    ],
    reconcile: () => served.refresh(),
  });

  const certificates: CertificateSource = {
    setNames(wanted, wantedDomain) {
      [routeNames, domain] = [wanted, wantedDomain];
      updateNames();
    },
    warnings() {
      const current = inventoryOf(readable);
      return (name) => warningOf(current, name);
    },
    served: () => served.current,
    consoleName: () => consoleNames()[0],
    onChange: (handler) => served.changed.on(handler),
  };

  /** Creates the source of certificates for the listeners of a host with these names and addresses. */
  const hostCertificates = (hostNames: () => readonly string[]): TlsSource =>
    new HostCertificates({
      meshCa,
      clock,
      signal: stopping.signal,
      names: () => [...hostNames(), ...consoleNames()],
      named: () => consoleNames().map((name) => served.externalFor(name))[0],
    });

  const adds: Implementations<typeof certificatesModule.adds> = {
    timedProblemCheck: () => findExpiring(inventoryOf(readable)),
  };
  return {
    adds,
    services: { certificates, hostCertificates, meshCa, challengeDnsZonesChanged: () => dnsZonesChanged.emit() },
    api: createApi(deps, () => inventoryOf(readable), meshCa),
    metrics: [expiryGauge(() => listCertificates(inventoryOf(readable)))],
    init: () => void served.refresh(),
    stop: () => stopping.abort(),
  };
}

export type CertificatesServices = ReturnType<typeof createCertificatesModule>['services'];

/** Returns the SHA-256 of one certificate in PEM, as `sha256:HEX`. Browsers and OpenSSL show the same digits. */
const fingerprintOf = (certPem: string): string =>
  `sha256:${createHash('sha256')
    .update(certPem.replace(/-----[A-Z ]+-----|\s/g, ''), 'base64')
    .digest('hex')}`;

function newAcmeAccount({ cipher }: CertificatesModuleDeps): AcmeAccount {
  const { keyPem, thumbprint } = generateKey();
  return { encryptedKey: cipher.encrypt(keyPem, keyPurposes.account), thumbprint };
}

function createApi(deps: CertificatesModuleDeps, inventory: () => Inventory, meshCa: MeshCa): CertificatesApi {
  const { cipher, clock } = deps;
  return {
    certificates: {
      list: () => listCertificates(inventory()),
      prepareUpload(name, upload) {
        const certificate = parseCertificate(upload, clock.nowMs());
        return { names: certificate.names, stored: encryptKey(certificate, cipher, keyPurposes.certificate(name)) };
      },
      async authority(signal) {
        const { certPem, issuer: subject, createdAt, notAfter } = await meshCa.authority(signal);
        return { certPem, fingerprint: fingerprintOf(certPem), subject, createdAt, notAfter };
      },
      newAuthority: () => meshCa.generate(),
      newAcmeAccount: () => newAcmeAccount(deps),
    },
  };
}

/** Automatic certificates that no route needs are left out: they expire by design, and must not trigger alerts. */
function expiryGauge(list: () => readonly Certificate[]): MetricDefinition {
  const samples = () =>
    list()
      .filter(({ source, state }) => source === 'uploaded' || state === 'active')
      .map(({ name, source, notAfter }) => [{ name, source }, Date.parse(notAfter) / 1_000] as const);
  const help = 'When a certificate expires, in seconds since the Unix epoch';
  return gauge('shoal_certificate_expiry_timestamp_seconds', help, samples, ['name', 'source']);
}
