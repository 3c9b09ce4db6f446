import { commandTable } from '../../agent/daemon/modules.ts';
import type { CertificatesApi } from '../../agent/traffic/certificates/api.ts';
import { listCertificates } from '../../agent/traffic/certificates/core/certificate-list.ts';
import { readInventory } from '../../agent/traffic/certificates/core/inventory.ts';
import { encryptKey, parseCertificate } from '../../agent/traffic/certificates/pem.ts';
import { acmeRecord, issuedRecords, orderRecords } from '../../agent/traffic/certificates/records.ts';
import type { IngressReader } from '../../agent/traffic/ingress/api.ts';
import { servedNames } from '../../agent/traffic/ingress/core/desired-proxy.ts';
import { LATENCY_BUCKETS_MS } from '../../agent/traffic/ingress/core/proxy-state.ts';
import { readRouteTable } from '../../agent/traffic/ingress/core/route-table.ts';
import { createIngressReader, type IngressReaderDeps } from '../../agent/traffic/ingress/ingress-reader.ts';
import { createPasswordHasher } from '../../agent/traffic/ingress/password-hasher.ts';
import { appAddressRecords } from '../../agent/traffic/network/records.ts';
import { type AcmeRecord, LETS_ENCRYPT_DIRECTORY } from '../../protocol/schemas/traffic/certificate.ts';
import type { SyntheticMesh } from './synthetic-mesh.ts';

const DAY_MS = 86_400_000;
const inDays = (days: number): string => new Date(Date.now() + days * DAY_MS).toISOString();
const account = { encryptedKey: 'c2VhbGVk', thumbprint: 't'.repeat(43) };

export const SYNTHETIC_CA_PEM = '-----BEGIN CERTIFICATE-----\nc3ludGhldGlj\n-----END CERTIFICATE-----\n';

/** Runs the real ingress reader on invented reports. The third host's proxy has failed, and the first endpoint of `shop/web` is open. */
export function syntheticIngress(mesh: SyntheticMesh): IngressReader {
  const table = () => readRouteTable(mesh.world);
  const hostOf = (hostId: string) => mesh.allHosts.find(({ id }) => id === hostId);
  const reports = <T>(report: (index: number) => T) => ({
    responses: mesh.allHosts.map(({ id: hostId, name: hostName }, index) => ({
      hostId,
      response: { hostName, value: report(index) },
    })),
    missing: [],
  });
  const traffic = () => ({
    rates: table().served.map(({ id, app }) => ({
      id,
      requests: 25,
      errors: app === 'web' ? 0.05 : 0,
      latencySumMs: 300,
      latencyBuckets: [0, ...LATENCY_BUCKETS_MS].map((_, bucket) => [10, 8, 4, 2, 1][bucket] ?? 0),
    })),
    breakers: table().served.flatMap(({ id: routeId, stack, app }) => {
      const address = mesh.liveApps.get('shop/web')?.endpoints[0]?.address;
      return `${stack}/${app}` === 'shop/web' && address ? { routeId, address, state: 'open' as const } : [];
    }),
  });
  const failed = { state: 'failed', detail: 'Port 80 is in use by another program.' } as const;
  const deps: IngressReaderDeps = {
    commandTable,
    certificates: { served: () => ({ certificates: [] }), warnings: () => () => undefined },
    cipher: { derive: () => 'key' },
    hashPasswords: createPasswordHasher({ firstKey: undefined }),
    catalog: mesh.world,
    table,
    view: {
      members: () =>
        mesh.allHosts.map(({ id, name, status, labels }) => ({ hostId: id, name, status, labels, record: undefined })),
      visitorAddressOf: (hostId) => hostOf(hostId)?.addresses[0]?.split('/')[2],
      nameOf: (hostId) => hostOf(hostId)?.name ?? hostId,
    },
    network: { apps: () => mesh.liveApps },
    ports: {
      withPortWarnings: async (routes) => [...routes],
      ofApps: async () => new Map([['shop/web', { ports: [8080, 9090], loopbackPorts: [] }]]),
    },
    queries: {
      statuses: async () => reports((index) => (index === 2 ? failed : { state: 'serving' as const })),
      traffic: async () => reports(traffic),
      takenPorts: async () => new Map(),
      usedPorts: async () => ({}),
    },
    clock: { nowMs: Date.now, random: () => 0.5 },
  };
  return createIngressReader(deps);
}

/** Lists and parses certificates with the real functions. Nothing is issued or encrypted. */
export const syntheticCertificates = ({ world }: SyntheticMesh): CertificatesApi['certificates'] => ({
  list: () => listCertificates(readInventory(world, new Set(servedNames(readRouteTable(world))), Date.now())),
  prepareUpload(name, upload) {
    const certificate = parseCertificate(upload, Date.now());
    return { names: certificate.names, stored: encryptKey(certificate, { encrypt: () => account.encryptedKey }, name) };
  },
  authority: async () => ({
    certPem: SYNTHETIC_CA_PEM,
    fingerprint: `sha256:${'5e'.repeat(32)}`,
    subject: 'CA',
    createdAt: inDays(-1),
    notAfter: inDays(3_650),
  }),
  newAuthority: async () => ({
    id: '0'.repeat(16),
    stored: {
      certPem: SYNTHETIC_CA_PEM,
      encryptedKey: account.encryptedKey,
      issuer: 'CA',
      notBefore: inDays(-1),
      notAfter: inDays(3_650),
    },
  }),
  newAcmeAccount: () => account,
});

/** Gives every app an app address, and its ready containers as endpoints. */
function addApps(mesh: SyntheticMesh): void {
  for (const [index, { item }] of mesh.apps().entries()) {
    const { stack, name: app, uid: appUid, createdAt: claimedAt } = item;
    const address = `10.216.${Math.floor(index / 250)}.${(index % 250) + 1}`;
    mesh.world.apply([{ key: appAddressRecords.key(stack, app), value: { stack, app, appUid, address, claimedAt } }]);
    const endpoints = mesh
      .containers({ stack, app })
      .flatMap(({ id: containerId, hostId, address, replica, version, ready }) =>
        ready && address ? { containerId, hostId, address, replica, version, weight: 1, isCanary: false } : [],
      );
    mesh.liveApps.set(`${stack}/${app}`, { stack, app, address, networks: [{ name: 'default' }], endpoints });
  }
}

/** Adds each kind of network, route and certificate, including an upload that expires soon and a failing ACME order. */
export function addSampleNetwork(mesh: SyntheticMesh): void {
  const { world } = mesh;
  addApps(mesh);
  world.do({ kind: 'network.create', network: 'backend', internal: true, description: 'Databases and queues' });
  const macvlan = { parent: 'eth1', subnet: '192.168.1.0/24', range: '192.168.1.192/27' };
  world.do({ kind: 'network.create', network: 'office', macvlan });

  const put = { kind: 'route.put', app: 'web', targetPort: 8080 } as const;
  const policies = [{ compress: true, responseHeaders: { 'Strict-Transport-Security': 'max-age=31536000' } }];
  world.do({
    ...put,
    stack: 'shop',
    host: 'shop.example.com',
    default: true,
    options: { redirectHttps: true, policies },
  });
  world.do({ ...put, stack: 'shop' });
  world.do({ ...put, stack: 'pay', host: 'pay.example.com', path: '/api' });
  world.do({ ...put, stack: 'pay', internal: true, options: { fallback: { status: 503, body: 'Try again later' } } });
  world.do({ ...put, stack: 'media', host: '*.media.example.com' });
  world.do({ ...put, stack: 'data', protocol: 'tcp', port: 5432, targetPort: 5432 });

  const stored = (issuer: string, days: number) => ({
    certPem: SYNTHETIC_CA_PEM,
    encryptedKey: account.encryptedKey,
    issuer,
    notBefore: inDays(days - 90),
    notAfter: inDays(days),
  });
  const names = ['*.media.example.com', 'media.example.com'];
  world.do({ kind: 'certificate.put', certificate: 'media', names, stored: stored('Example CA', 9.5) });
  world.do({ kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
  const settingsAt = world.get<AcmeRecord>(acmeRecord.key())?.updatedAt;
  const issued = (name: string, days: number) => ({
    key: issuedRecords.key('acme', name),
    value: {
      name,
      source: 'acme',
      issuedBy: LETS_ENCRYPT_DIRECTORY,
      issuedAt: inDays(days - 90),
      ...stored('R11', days),
    },
  });
  const order = { name: 'pay.example.com', settingsAt, attempts: 3, nextAttemptAt: inDays(0.1) };
  world.apply([
    issued('shop.example.com', 71.5),
    issued(order.name, 20.5),
    {
      key: orderRecords.key(order.name),
      value: { ...order, detail: 'Timeout during connect (likely firewall problem)' },
    },
  ]);
}
