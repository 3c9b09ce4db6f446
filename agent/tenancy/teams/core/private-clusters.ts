import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { intentOf, mayUseHost } from '../../../foundation/hosts/core/hosts.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { clusterRecords, hostIntentRecords } from '../../../foundation/hosts/records.ts';
import { sortedByKey } from '../../../foundation/lib/core/order.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { hostRequestRecords } from '../records.ts';
import { accept, NAMED_MAX } from './teams.ts';

type HostCommand = CommandOf<'cluster.request-host' | 'cluster.add-host' | 'cluster.remove-host'>;

const privateClusterOf = (view: CatalogView, hostId: HostId) => intentOf(view, hostId).labels[PRIVATE_CLUSTER_LABEL];

const requestDeletion = ({ cluster, hostId }: HostCommand): Write => ({
  key: hostRequestRecords.key(cluster, hostId),
  value: undefined,
});

function labelWrite(view: CatalogView, hostId: HostId, cluster: string | undefined): Write {
  const intent = intentOf(view, hostId);
  const { [PRIVATE_CLUSTER_LABEL]: _before, ...others } = intent.labels;
  const labels = sortedByKey({ ...others, ...(cluster && { [PRIVATE_CLUSTER_LABEL]: cluster }) });
  return { key: hostIntentRecords.key(hostId), value: { ...intent, labels } };
}

const refuseOwnHost = (host: string) => refuse('conflict', msg('workers.team-host-fixed', { host }));

function refuseUnavailable({ cluster, hostId }: HostCommand, view: CatalogView): Refused | undefined {
  if (view.get(clusterRecords.key(cluster)) === undefined)
    return refuse('not-found', msg('hosts.cluster-not-found', { cluster }));
  if (ownerOf(view, 'cluster', cluster) === undefined)
    return refuse('conflict', msg('teams.cluster-public', { cluster }));
  const found = activeMember(view, hostId);
  if (!found.ok) return found;
  if (found.member.worker?.team !== undefined) return refuseOwnHost(found.member.name);
  if ((privateClusterOf(view, hostId) ?? cluster) === cluster) return undefined;
  return refuse('conflict', msg('teams.host-reserved'));
}

/** Asks the mesh admins for a host. A host that the cluster already has needs no request. */
export function requestHost(command: HostCommand, view: CatalogView, { actor }: DecideContext): Verdict {
  const { cluster, hostId } = command;
  const value = privateClusterOf(view, hostId) === cluster ? undefined : { cluster, hostId, requestedBy: actor.id };
  return refuseUnavailable(command, view) ?? accept({ key: hostRequestRecords.key(cluster, hostId), value });
}

/** Reserves a host for a private cluster, unless another team's volume is on it. */
export function addHost(command: HostCommand, view: CatalogView): Verdict {
  const write = labelWrite(view, command.hostId, command.cluster);
  return (
    refuseUnavailable(command, view) ??
    refuseStrandedVolumes(view, overlay(view, [write])) ??
    accept(write, requestDeletion(command))
  );
}

/**
 * Refuses a change that would leave a volume on a host of another team's private cluster, where its apps cannot run.
 * That can follow from a new host of the cluster, a new owner of the cluster, or a new owner of the stack.
 */
export function refuseStrandedVolumes(before: CatalogView, after: CatalogView): Refused | undefined {
  const names = after.list(volumeRecords.prefix()).flatMap(({ value: { stack, name } }) => {
    const hostId = currentCopy(after, stack, name)?.hostId as HostId | undefined;
    if (hostId === undefined || !activeMember(after, hostId).ok) return [];
    const isAllowedIn = (view: CatalogView) => mayUseHost(view, ownerOf(view, 'stack', stack), hostId);
    return isAllowedIn(after) || !isAllowedIn(before) ? [] : `${stack}/${name}`;
  });
  return names.length === 0
    ? undefined
    : refuse('conflict', msg('teams.volumes-stranded', { names: names.slice(0, NAMED_MAX) }));
}

/** Returns a host to the public clusters, or deletes the request for it. */
export function removeHost(command: HostCommand, view: CatalogView): Verdict {
  const { cluster, hostId } = command;
  const found = activeMember(view, hostId);
  if (found.ok && found.member.worker?.team !== undefined) return refuseOwnHost(found.member.name);
  if (privateClusterOf(view, hostId) === cluster) return accept(labelWrite(view, hostId, undefined));
  if (view.get(hostRequestRecords.key(cluster, hostId)) !== undefined) return accept(requestDeletion(command));
  return refuse('not-found', msg('teams.host-not-in-cluster', { cluster }));
}
