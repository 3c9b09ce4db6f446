import { X509Certificate } from 'node:crypto';
import Type from 'typebox';
import { PRIVATE_CLUSTER_LABEL, privateSelector } from '../../../../protocol/foundation/private-cluster.ts';
import { DETECTED_LABELS, WORKER_MEMORY_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { ClusterChange } from '../../../../protocol/schemas/foundation/cluster.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { HostChange } from '../../../../protocol/schemas/foundation/host.ts';
import type { Retention } from '../../../../protocol/schemas/images/image.ts';
import { NamespaceChange, RepositoryChange } from '../../../../protocol/schemas/images/image-requests.ts';
import { ReplicationRequest } from '../../../../protocol/schemas/images/registry-storage.ts';
import { CertificateUpload } from '../../../../protocol/schemas/traffic/certificate.ts';
import { EgressSettings } from '../../../../protocol/schemas/traffic/egress.ts';
import { FloatingAddressRequest } from '../../../../protocol/schemas/traffic/floating.ts';
import { NetworkRequest } from '../../../../protocol/schemas/traffic/network.ts';
import { usageError } from '../../cli-error.ts';
import { defineKind, type Kind, refuseChange, STORED, type Unknown } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { isOfCompose } from '../mesh.ts';
import { unknownHost } from '../unknown-hosts.ts';
import { isSameSetting } from '../values.ts';

const clusters = defineKind({
  noun: 'cluster',
  path: 'clusters/*',
  name: Name,
  schema: Type.Partial(ClusterChange),
  resets: { description: '', selector: [], cpuOvercommit: 1 },
  needs: 'cluster.put',
  routes: ['putCluster', 'deleteCluster'],
  read: async (mesh) =>
    (await mesh.list('listClusters')).map(({ name, selector, ...rest }) => ({
      names: [name],
      values: { ...rest, selector: isSameSetting(selector, privateSelector(name)) ? [] : selector },
    })),
  put: ({ names: [cluster = ''], values: { selector = [] }, change }, { api }) =>
    api.call('putCluster', { params: { cluster }, body: { ...change, selector } }),
  remove: ({ names: [cluster = ''] }, { api }) => api.call('deleteCluster', { params: { cluster } }),
});

const missingHost = ([host = '']: readonly string[], _: unknown, mesh: Mesh) => unknownHost(host, ['hosts'], mesh);

const hosts = defineKind({
  noun: 'host',
  path: 'hosts/*',
  name: Name,
  schema: Type.Pick(HostChange, ['pricePerHour']),
  resets: { pricePerHour: null },
  isImplicit: true,
  needs: 'host.set',
  routes: ['changeHost'],
  read: async (mesh) => (await mesh.list('listHosts')).map((host) => ({ names: [host.name], values: host })),
  unknown: missingHost,
  put: ({ names: [host = ''], change }, { api }) => api.call('changeHost', { params: { host }, body: change }),
});

const isOfUsers = (label: string): boolean =>
  !DETECTED_LABELS.has(label) && label !== PRIVATE_CLUSTER_LABEL && label !== WORKER_MEMORY_LABEL;

const setLabel = ([host = '', label = '']: readonly string[], value: string | null, { api }: Mesh) =>
  api.call('changeHost', { params: { host }, body: { labels: { [label]: value } } });

const labels = defineKind({
  noun: 'host label',
  path: 'hosts/*/labels/*',
  schema: Type.Object({ value: Type.String() }),
  scalar: 'value',
  needs: 'host.set',
  routes: [],
  read: async (mesh) =>
    (await mesh.list('listHosts')).flatMap((host) =>
      Object.entries(host.labels).map(([label, value]) => ({
        names: [host.name, label],
        values: { value },
        only: isOfUsers(label) && value !== '' ? undefined : [],
      })),
    ),
  unknown: missingHost,
  put: ({ names, values }, mesh) => setLabel(names, values.value, mesh),
  remove: ({ names }, mesh) => setLabel(names, null, mesh),
});

const privateHosts = defineKind({
  noun: 'private cluster of host',
  path: 'hosts/*/privateCluster',
  schema: Type.Object({ cluster: Name }),
  scalar: 'cluster',
  needs: 'cluster.add-host',
  routes: ['addClusterHost', 'removeClusterHost'],
  read: async (mesh) =>
    (await mesh.list('listHosts')).flatMap(({ name, labels: { [PRIVATE_CLUSTER_LABEL]: cluster } }) =>
      cluster === undefined ? [] : { names: [name], values: { cluster } },
    ),
  unknown: missingHost,
  async put({ names: [host = ''], values, before }, { api }) {
    if (before) await api.call('removeClusterHost', { params: { ...before, host } });
    await api.call('addClusterHost', { params: { ...values, host } });
  },
  remove: ({ names: [host = ''], values }, { api }) => api.call('removeClusterHost', { params: { ...values, host } }),
});

const networks = defineKind({
  noun: 'network',
  path: 'networks/*',
  name: Name,
  schema: Type.Omit(NetworkRequest, ['name']),
  resets: { internal: false },
  needs: 'network.create',
  routes: ['createNetwork', 'deleteNetwork'],
  async read(mesh) {
    const stacks = await mesh.allStacks();
    return (await mesh.list('listNetworks')).flatMap((network) => {
      const only = isOfCompose(network, stacks) ? [] : undefined;
      return network.stack ? [] : { names: [network.name], values: network, usedBy: network.apps, only };
    });
  },
  async review(update) {
    refuseChange(update, ['description', 'internal', 'macvlan'], 'give the network a new name');
    return {};
  },
  put: ({ names: [name = ''], change }, { api }) => api.call('createNetwork', { body: { name, ...change } }),
  remove: ({ names: [network = ''] }, { api }) => api.call('deleteNetwork', { params: { network } }),
});

const networkEgress = defineKind({
  noun: 'egress of network',
  path: 'networks/*/egress',
  schema: EgressSettings,
  scalar: 'allowList',
  resets: { allowList: null },
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'egress.set',
  routes: ['setEgress'],
  read: async (mesh) =>
    (await mesh.list('listNetworks')).flatMap(({ name, stack, allowList = null }) =>
      stack ? [] : { names: [name], values: { allowList } },
    ),
  put: ({ names: [network = ''], values }, { api }) =>
    api.call('setEgress', { params: { type: 'network', name: network }, body: values }),
});

const namespaces = defineKind({
  noun: 'namespace',
  path: 'namespaces/*',
  schema: NamespaceChange,
  resets: { quotaBytes: null, isPublic: false },
  isImplicit: true,
  needs: 'namespace.put',
  routes: ['putNamespace'],
  read: async (mesh) => (await mesh.list('listNamespaces')).map((each) => ({ names: [each.name], values: each })),
  put: ({ names: [namespace = ''], change }, { api }) =>
    api.call('putNamespace', { params: { namespace }, body: change }),
});

async function missingRepository([name = '']: readonly string[], _: unknown, mesh: Mesh): Promise<Unknown | undefined> {
  if (!(await mesh.lacks('listRepositories', name))) return undefined;
  return {
    list: ['repositories'],
    reason: `there is no repository ${name}; correct the name, or push or build an image first`,
  };
}

/** Without rules, a repository keeps all tags. */
function keepsFewerTags(before: Retention | null | undefined, after: Retention | null | undefined): boolean {
  if (!before || !after) return Boolean(after);
  const isDropped = (pattern: string) => !after.keepTags?.includes(pattern);
  return (after.keepLast ?? 0) < (before.keepLast ?? 0) || (before.keepTags ?? []).some(isDropped);
}

const repositories = defineKind({
  noun: 'repository',
  path: 'repositories/*',
  schema: Type.Omit(RepositoryChange, ['replication']),
  resets: { description: '', isBase: false, immutableTags: [], retention: null },
  isImplicit: true,
  needs: 'repository.put',
  routes: ['changeRepository'],
  unknown: missingRepository,
  read: async (mesh) => (await mesh.list('listRepositories')).map((each) => ({ names: [each.name], values: each })),
  lossOf: async ({ before, after }) =>
    keepsFewerTags(before.retention, after?.retention)
      ? 'This deletes the tags that the new retention rules do not keep.'
      : undefined,
  put: ({ names: [repository = ''], change }, { api }) =>
    api.call('changeRepository', { params: { repository }, body: change }),
});

const replications = defineKind({
  noun: 'replication of',
  path: 'repositories/*/replication',
  schema: ReplicationRequest,
  resets: { username: undefined },
  texts: { password: { level: 'secret', form: 'line' } },
  needs: 'replication.put',
  routes: ['changeRepository'],
  unknown: missingRepository,
  read: async (mesh) =>
    (await mesh.api.list('listRepositories', { query: { replicated: true } })).flatMap(({ name, replication }) =>
      replication
        ? { names: [name], values: { ...replication, ...(replication.username && { password: STORED }) } }
        : [],
    ),
  async review({ written }) {
    if (written.password === STORED) throw usageError('a change needs the password again', 'set its reference');
    return {};
  },
  put: ({ names: [repository = ''], values }, { api }) =>
    api.call('changeRepository', { params: { repository }, body: { replication: values }, isTransfer: true }),
  remove: ({ names: [repository = ''] }, { api }) =>
    api.call('changeRepository', { params: { repository }, body: { replication: null } }),
});

function parseCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw usageError('certPem is not a certificate in PEM format');
  }
}

const certificates = defineKind({
  noun: 'certificate',
  path: 'certificates/*',
  schema: CertificateUpload,
  texts: { certPem: { level: 'file' }, keyPem: { level: 'secret' } },
  needs: 'certificate.put',
  routes: ['putCertificate', 'deleteCertificate'],
  read: async (mesh) =>
    (await mesh.list('listCertificates')).flatMap(({ name, source }) =>
      source === 'uploaded' ? { names: [name], values: { certPem: STORED, keyPem: STORED } } : [],
    ),
  /** The API returns no PEM text, so a certificate is recognized by its dates and names. */
  async review({ names: [name], written: { certPem, keyPem } }, mesh) {
    if (certPem === STORED) return { changed: [] };
    const { validFromDate, validToDate, subjectAltName = '' } = parseCertificate(certPem);
    const isStored = (await mesh.list('listCertificates')).some(
      (each) =>
        each.source === 'uploaded' &&
        each.name === name &&
        Date.parse(each.notBefore) === validFromDate.getTime() &&
        Date.parse(each.notAfter) === validToDate.getTime() &&
        (subjectAltName.match(/DNS:/g) ?? []).length <= each.names.length &&
        each.names.every((host) => subjectAltName.toLowerCase().includes(host)),
    );
    if (!isStored && keyPem === STORED)
      throw usageError('another certificate needs its key', 'set the reference of keyPem');
    return { changed: isStored ? [] : ['certPem', 'keyPem'] };
  },
  put: ({ names: [certificate = ''], values }, { api }) =>
    api.call('putCertificate', { params: { certificate }, body: values }),
  remove: ({ names: [certificate = ''] }, { api }) => api.call('deleteCertificate', { params: { certificate } }),
});

const ingressAddress = defineKind({
  noun: 'floating address of the ingress',
  path: 'ingressAddress',
  schema: Type.Required(Type.Pick(FloatingAddressRequest, ['address'])),
  scalar: 'address',
  needs: 'floating-ingress.put',
  routes: ['takeFloatingAddress', 'releaseFloatingAddress'],
  read: async (mesh) =>
    ((await mesh.find('getFloatingAddresses'))?.items ?? []).flatMap((each) =>
      each.stack ? [] : { names: [], values: each },
    ),
  put: ({ values }, { api }) => api.call('takeFloatingAddress', { body: values }),
  remove: (_, { api }) => api.call('releaseFloatingAddress'),
});

/** What the declared resources can name. */
export const hostKinds: readonly Kind[] = [clusters, hosts, labels, privateHosts];

/** What stacks use besides the declared resources. */
export const sharedKinds: readonly Kind[] = [
  networks,
  networkEgress,
  namespaces,
  repositories,
  replications,
  certificates,
  ingressAddress,
];
