import { privateSelector } from '../../../../protocol/foundation/private-cluster.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { AnyCommand, CommandGuard } from '../../../foundation/catalog/core/command.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { mayUseHost } from '../../../foundation/hosts/core/hosts.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { grantRecords, hostRequestRecords } from '../records.ts';
import { candidateTeamsOf, namedBy } from './acquire-name.ts';
import { isFree, ownerWrite } from './names.ts';
import { refuseOwnHost } from './own-hosts.ts';
import { refuseWithHosts } from './transfers.ts';

/** Adds what teams mean for the commands of earlier modules: who owns a new name, a private cluster and its hosts, or a preview. */
export const ownershipGuard: CommandGuard = {
  refuse(command, resource, view, actor) {
    if (command.kind === 'token.create' || command.kind === 'member.admit') return refuseOwnHost(view, command);
    const named = namedBy(resource);
    if (named === undefined) return undefined;
    // In a dry run, a free name has not been acquired.
    const team = ownerOf(view, named.kind, named.name) ?? candidateTeamsOf(actor, named.kind)[0];
    return (
      refuseForCluster(command, view, team) ?? refuseForHost(command, view, team) ?? refuseForPreview(command, view)
    );
  },

  extraWrites: (command, view, context) => [...endsOfCluster(command, view), ...ownerInDryRun(command, view, context)],
};

function refuseForCluster(command: AnyCommand, view: CatalogView, team: string | undefined): Refused | undefined {
  if (command.kind === 'cluster.delete') return refuseWithHosts(view, command.cluster);
  if (command.kind !== 'cluster.put' || team === undefined) return undefined;
  const { cluster, selector } = command;
  const isPrivate = selector.length === 0 || canonicalJson(selector) === canonicalJson(privateSelector(cluster));
  return isPrivate ? undefined : refuse('invalid-request', msg('teams.private-selector', { cluster }));
}

/** No command of a stack may send its data to a host of another team's private cluster. */
function refuseForHost(command: AnyCommand, view: CatalogView, team: string | undefined): Refused | undefined {
  const created = command.kind === 'volume.create' ? (command.hostId ?? command.plannedHostId) : undefined;
  const hostId = 'stack' in command && 'toHostId' in command ? command.toHostId : created;
  return hostId === undefined || mayUseHost(view, team, hostId)
    ? undefined
    : refuse('conflict', msg('teams.host-reserved'));
}

/** A preview follows its pull request. Disconnecting it would remove it. */
function refuseForPreview(command: AnyCommand, view: CatalogView): Refused | undefined {
  const isChange = command.kind === 'git-stack.delete' || (command.kind === 'git-stack.put' && !command.pin);
  return isChange && previewParentOf(view, command.stack)
    ? refuse('conflict', msg('previews.managed-stack'))
    : undefined;
}

/** A later cluster with the same name must not inherit the grants and requests of a deleted one. */
function endsOfCluster(command: AnyCommand, view: CatalogView): Write[] {
  if (command.kind !== 'cluster.delete') return [];
  return [...view.list(grantRecords.prefix()), ...view.list(hostRequestRecords.prefix(command.cluster))].flatMap(
    ({ key, value }) => (value.cluster === command.cluster ? { key, value: undefined } : []),
  );
}

/** A real command has acquired its new stack or network. In a plan, the team's quota must apply, and its apps must be able to join. */
function ownerInDryRun(command: AnyCommand, view: CatalogView, context: DecideContext): Write[] {
  if (command.kind !== 'stack.put' && command.kind !== 'network.create') return [];
  const kind = command.kind === 'stack.put' ? 'stack' : 'network';
  const name = command.kind === 'stack.put' ? command.stack : command.network;
  const [team] = candidateTeamsOf(context.actor, kind);
  if (team === undefined || ownerOf(view, kind, name) !== undefined) return [];
  if (kind === 'stack' && !isFree(view, kind, name, team)) return [];
  return [ownerWrite({ kind, name, team, createdAt: timestamp(context) })];
}
