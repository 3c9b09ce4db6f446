import type { AnyCommand } from '../../../agent/catalog/core/command.ts';
import type { Digest } from '../../../protocol/digest.ts';
import type { ContainerId, HostId, OperationId } from '../../../protocol/ids.ts';

const stored = { certPem: 'certificate', encryptedKey: 'key', issuer: 'CA', notBefore: '', notAfter: '' };
const hostId = 'HOST' as HostId;
const operationId = 'op_1' as OperationId;
const digest = 'sha256:1' as Digest;
const app = { group: 'shop', app: 'web' };
const deployment = { ...app, cluster: 'eu' };
const repository = 'team/app';
const spec = { image: 'nginx', files: [{ path: '/etc/a', sha256: 'ab' }] };
const manifest = { digest, mediaType: 'x', sizeBytes: 1, layers: [], manifests: [] };

/** At least one command of every kind. Optional fields that change a command's keys appear both set and unset. */
export const sampleCommands: readonly AnyCommand[] = [
  { kind: 'group.put', group: 'shop' },
  { kind: 'group.delete', group: 'shop' },
  { kind: 'app.put', ...app },
  { kind: 'app.delete', ...app },
  { kind: 'version.create', ...app, spec },
  { kind: 'app.deploy', ...deployment, spec },
  { kind: 'app.deploy', ...deployment, version: 3 },
  { kind: 'app.scale', ...deployment, replicas: 2 },
  { kind: 'app.undeploy', ...deployment },
  { kind: 'app.rollback', ...deployment, to: 2 },
  { kind: 'app.restart', ...deployment },
  { kind: 'app.rollout', ...deployment, action: 'pause' },
  { kind: 'app.traffic', ...deployment, traffic: { weight: 10 } },
  { kind: 'operation.cancel', ...app, operationId },
  { kind: 'job.stop', ...app, run: 'rn_1' },
  { kind: 'container.power', ...app, containerId: 'ct_1' as ContainerId, action: 'stop' },
  { kind: 'cluster.put', cluster: 'eu', selector: [] },
  { kind: 'cluster.delete', cluster: 'eu' },
  { kind: 'host.set', hostId, cordoned: true },
  { kind: 'host.drain', hostId, moves: [] },
  { kind: 'host.remove', hostId },
  { kind: 'drain.cancel', hostId, operationId },
  { kind: 'rebalance.start', moves: [] },
  { kind: 'rebalance.cancel', operationId },
  { kind: 'member.admit', tokenId: 'tk_1', secretHash: 'f', hostId, name: 'h1', addresses: [] },
  { kind: 'member.evict', hostId },
  { kind: 'token.create', maxUses: 2, expiresInMs: 60_000 },
  { kind: 'token.revoke', tokenId: 'tk_1' },
  { kind: 'credential.create', credential: 'ann', role: 'guest' },
  { kind: 'credential.revoke', credential: 'ann' },
  { kind: 'image.push', repository, manifest },
  { kind: 'image.push', repository, manifest, tag: '1' },
  { kind: 'image.untag', repository, tag: '1' },
  { kind: 'image.delete', repository, digest },
  { kind: 'image.preheat', repository, digest, image: 'team/app:1', hosts: [hostId] },
  { kind: 'image.verify', hosts: [hostId] },
  { kind: 'image.gc', hosts: [hostId] },
  { kind: 'image-operation.cancel', operationId },
  { kind: 'repository.put', repository },
  { kind: 'repository.delete', repository },
  { kind: 'namespace.put', namespace: 'team', quotaBytes: null },
  { kind: 'upstream.put', host: 'ghcr.io' },
  { kind: 'upstream.delete', host: 'ghcr.io' },
  { kind: 'images.set' },
  { kind: 'secret.set', group: 'shop', secret: 'db', encrypted: 'AAAA' },
  { kind: 'secret.delete', group: 'shop', secret: 'db' },
  { kind: 'volume.create', group: 'shop', volume: 'data' },
  { kind: 'volume.update', group: 'shop', volume: 'data' },
  { kind: 'volume.delete', group: 'shop', volume: 'data' },
  { kind: 'volume.move', group: 'shop', volume: 'data', toHostId: hostId },
  { kind: 'volume.reset', group: 'shop', volume: 'data', toHostId: hostId },
  { kind: 'volume-operation.cancel', group: 'shop', operationId },
  { kind: 'network.create', network: 'backend' },
  { kind: 'network.delete', network: 'backend' },
  { kind: 'certificate.put', certificate: 'shop', names: ['shop.example.com'], stored },
  { kind: 'certificate.delete', certificate: 'shop' },
  { kind: 'acme.set', isEnabled: true, newAccount: { encryptedKey: 'key', thumbprint: 'thumbprint' } },
  { kind: 'ca.create', id: '0123456789abcdef', stored },
  { kind: 'route.put', group: 'web', app: 'shop', targetPort: 8080 },
  { kind: 'route.delete', group: 'web', app: 'shop', route: '0123456789ab' },
  { kind: 'ingress.set' },
  { kind: 'log-forward.put', forward: 'siem' },
  { kind: 'log-forward.delete', forward: 'siem' },
  { kind: 'group-defaults.set', memoryReservationBytes: null },
  { kind: 'shells.set', recordShells: 'on' },
  { kind: 'autoscale.set', group: 'web', app: 'shop', cluster: 'eu', policy: { max: 4 } },
  { kind: 'autoscale.delete', group: 'web', app: 'shop', cluster: 'eu' },
];
