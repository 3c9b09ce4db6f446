import { namespaceOf, parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import type { AnyCommand, CommandGuard } from '../../../foundation/catalog/core/command.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { namespaceRecords } from '../../../images/registry/records.ts';
import { refuseReservedName } from '../../../traffic/dns/core/name-claims.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { approvalRecords, grantRecords } from '../records.ts';
import { namedBy } from './acquire-name.ts';
import { endTransferredApprovals } from './approvals.ts';
import { refuseForForks } from './check-fork.ts';
import { checkNeeds, teamOf } from './check-needs.ts';
import { refuseInPreview } from './check-preview.ts';
import { confineVersions } from './confinement.ts';
import { type Change, type Gain, gainsOf } from './gains.ts';
import { isGranted, refuseUngranted } from './grants.ts';
import { domainOf } from './names.ts';

/** How many grants, and how many approvals, are sent to the steward with a command. Gossip brings it the others. */
const GRANTS_SENT_MAX = 16;

/**
 * Keeps every stack within the rights of its team. It checks the writes of a command, whatever its kind, so stewards, dry runs and
 * stack plans all apply the same rules.
 */
export const isolationGuard: CommandGuard = {
  references(command, resource, view) {
    const named = namedBy(resource);
    if (named === undefined) return [];
    const team = ownerOf(view, named.kind, named.name);
    const cluster = 'cluster' in command ? command.cluster : undefined;
    const keys: string[] = [
      ownerRecords.key(named.kind, named.name),
      ...(cluster ? [ownerRecords.key('cluster', cluster)] : []),
    ];
    if (named.kind === 'stack' && forkOf(view, named.name)) keys.push(stackRecords.key(named.name));
    const parent = named.kind === 'stack' ? previewParentOf(view, named.name) : undefined;
    if (parent !== undefined) keys.push(ownerRecords.key('stack', parent));
    if (team === undefined) return keys;
    const grants = cluster
      ? [grantRecords.key(team, cluster)]
      : view.list(grantRecords.prefix(team)).map(({ key }) => key);
    const approvals = named.kind === 'stack' ? view.list(approvalRecords.prefix(named.name)) : [];
    return [
      ...keys,
      ...keysOfNames(command, view),
      ...grants.slice(0, GRANTS_SENT_MAX),
      ...approvals.slice(0, GRANTS_SENT_MAX).map(({ key }) => key),
    ];
  },

  checkResult(accepted, before, context) {
    const { writes } = accepted;
    const change = { before, after: overlay(before, writes) };
    const gains = gainsOf(change, writes);
    const [refused] = [
      ...gains.flatMap((gain) => (gain.isExisting ? [] : (refuseForAnyone(change, gain, context.actor) ?? []))),
      ...writes.flatMap((write) => refuseMacvlan(change, write, context.actor) ?? []),
    ];
    const approvals = refused ?? checkNeeds(change, gains, context);
    if (!Array.isArray(approvals)) return approvals;
    const ended = endTransferredApprovals(change, writes).filter(({ key }) =>
      approvals.every((each) => each.key !== key),
    );
    return confineVersions({ ...accepted, writes: [...writes, ...ended, ...approvals] }, before, context.actor);
  },
};

/** Returns the keys that say who owns the networks, images and host name of a command. A client may have just acquired them. */
function keysOfNames(command: AnyCommand, view: CatalogView): string[] {
  const networks = ('spec' in command && command.kind !== 'build-definition.put' && command.spec?.networks) || [];
  const image = 'resolvedImage' in command ? parseResolvedImage(command.resolvedImage ?? '') : undefined;
  const namespace = image && namespaceOf(image.repository);
  const domain = command.kind === 'route.put' && command.host !== undefined ? domainOf(view, command.host) : undefined;
  return [
    ...networks.flatMap(({ name }) => [ownerRecords.key('network', name), networkRecords.key(name)]),
    ...(namespace ? [ownerRecords.key('namespace', namespace), namespaceRecords.key(namespace)] : []),
    ...(domain ? [ownerRecords.key('domain', domain.name)] : []),
  ];
}

/** Protects private clusters, the names of name servers, and the limits of previews and forks. No approval lifts these rules. */
function refuseForAnyone(change: Change, gain: Gain, actor: Actor): Refused | undefined {
  const { after: view } = change;
  const { stack } = gain;
  const scope = { view, stack, team: teamOf(change, stack, actor) };
  const cluster = gain.is === 'version' ? gain.cluster : undefined;
  const owner = cluster && ownerOf(view, 'cluster', cluster);
  if (cluster && owner && owner !== scope.team) {
    if (may(actor, 'read', { type: 'cluster', cluster }, view).ok)
      return refuse('conflict', msg('teams.cluster-private', { cluster, team: owner, stack }));
    return refuse('not-found', msg('apps.cluster-not-found', { cluster }), [
      { pointer: '/cluster', detail: msg('apps.field-no-cluster', { cluster }) },
    ]);
  }
  return (
    (gain.is === 'route' ? refuseReservedName(view, gain.route.host) : undefined) ??
    (previewParentOf(view, stack) === undefined ? undefined : refuseInPreview(scope, gain)) ??
    refuseForForks(scope, gain)
  );
}

/** A network is in no stack. One that a mesh admin has created is a need of each stack that joins it. */
function refuseMacvlan({ before, after }: Change, { key }: Write, actor: Actor): Refused | undefined {
  const network = networkRecords.owns(key) && before.get(key) === undefined ? after.get(key) : undefined;
  if (network?.macvlan === undefined || actor.role === 'admin') return undefined;
  const team = ownerOf(after, 'network', network.name) ?? '';
  return isGranted(after, team, 'macvlan')
    ? undefined
    : refuseUngranted({ team }, 'macvlan', [{ pointer: '/macvlan' }]);
}
