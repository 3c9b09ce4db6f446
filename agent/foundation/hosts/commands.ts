import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { Cluster, ClusterChange } from '../../../protocol/schemas/foundation/cluster.ts';
import { type CommandEvent, defineCommand } from '../catalog/core/command.ts';
import { meshResource, type Resource } from '../catalog/core/permission.ts';
import { decideAdmission } from './core/admission.ts';
import { putCluster } from './core/clusters.ts';
import { removeHost, setHost } from './core/hosts.ts';
import { evictMember } from './core/members.ts';
import { createToken, revokeToken } from './core/tokens.ts';
import { clusterRecords, hostIntentRecords, memberRecords, tokenRecords } from './records.ts';

interface OnHost {
  readonly hostId: HostId;
}

interface OnCluster {
  readonly cluster: string;
}

/** The resource, steward key and references of a command that changes one host. */
export const onHost = {
  resource: ({ hostId }: OnHost): Resource => ({ type: 'host', host: hostId }),
  stewardKey: ({ hostId }: OnHost) => hostIntentRecords.key(hostId),
  references: ({ hostId }: OnHost) => [memberRecords.key(hostId), hostIntentRecords.key(hostId)],
};

/** The resource, steward key and references of a command that changes one cluster. */
export const onCluster = {
  resource: ({ cluster }: OnCluster): Resource => ({ type: 'cluster', cluster }),
  stewardKey: ({ cluster }: OnCluster) => clusterRecords.key(cluster),
  references: ({ cluster }: OnCluster) => [clusterRecords.key(cluster)],
};

/** One steward decides all join tokens and joins, so that host names are unique, and the limits on uses and hosts hold. */
const JOINS_STEWARD_KEY = tokenRecords.prefix();

export const hostCommands = [
  defineCommand('host.set', {
    ...onHost,
    decide: setHost,
    event: (command, hostName) => ({ ...hostChangeEvent(command, hostName(command.hostId)), host: command.hostId }),
  }),
  defineCommand('host.remove', {
    ...onHost,
    decide: removeHost,
    excludedMember: ({ hostId }) => hostId,
    event: ({ hostId }, hostName) => ({
      kind: 'host.removed',
      message: msg('hosts.event-removed', { host: hostName(hostId) }),
      host: hostId,
    }),
  }),
  defineCommand('member.evict', {
    ...onHost,
    decide: evictMember,
    excludedMember: ({ hostId }) => hostId,
    event: ({ hostId }, hostName) => ({
      kind: 'host.evicted',
      message: msg('hosts.event-evicted', { host: hostName(hostId) }),
      host: hostId,
    }),
  }),
  defineCommand('member.admit', {
    // The join token authorizes this command, with the permission of the user who created the token.
    action: 'token.create',
    resource: meshResource,
    stewardKey: () => JOINS_STEWARD_KEY,
    references: (command) => [...onHost.references(command), tokenRecords.key(command.tokenId)],
    decide: decideAdmission,
    event: ({ hostId }, hostName) => ({
      kind: 'host.joined',
      message: msg('hosts.event-joined', { host: hostName(hostId) }),
      host: hostId,
    }),
  }),
  defineCommand('token.create', {
    resource: ({ team, cluster }) => (team && cluster ? { type: 'cluster', cluster } : meshResource()),
    stewardKey: () => JOINS_STEWARD_KEY,
    references: ({ cluster = 'default' }) => (cluster === 'default' ? [] : [clusterRecords.key(cluster)]),
    decide: createToken,
    event: ({ maxUses }) => ({ kind: 'token.created', message: msg('hosts.event-token-created', { count: maxUses }) }),
  }),
  defineCommand('token.revoke', {
    resource: ({ team }) => (team ? { type: 'team', team } : meshResource()),
    stewardKey: () => JOINS_STEWARD_KEY,
    references: ({ tokenId }) => [tokenRecords.key(tokenId)],
    decide: revokeToken,
    event: ({ tokenId }) => ({ kind: 'token.revoked', message: msg('hosts.event-token-revoked', { id: tokenId }) }),
  }),
  defineCommand('cluster.put', {
    ...onCluster,
    route: {
      id: 'putCluster',
      at: 'PUT /v1/clusters/:cluster',
      on: 'cluster',
      tag: 'clusters',
      body: ClusterChange,
      example: { selector: [{ label: 'disk', op: '==', values: ['ssd'] }] },
      returns: { 200: Cluster, 201: Cluster },
    },
    decide: putCluster,
    event: ({ cluster }) => ({ kind: 'cluster.set', message: msg('hosts.event-cluster-set', { cluster }) }),
  }),
];

function hostChangeEvent({ labels, cordoned, pricePerHour }: CommandOf<'host.set'>, host: string): CommandEvent {
  if (cordoned === true) return { kind: 'host.cordoned', message: msg('hosts.event-cordoned', { host }) };
  if (cordoned === false) return { kind: 'host.uncordoned', message: msg('hosts.event-uncordoned', { host }) };
  if (!labels && pricePerHour !== undefined)
    return { kind: 'host.price-set', message: msg('machine-pools.price-set', { host }) };
  return { kind: 'host.labelled', message: msg('hosts.event-labelled', { host, labels: Object.keys(labels ?? {}) }) };
}
