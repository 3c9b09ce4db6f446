import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { privateSelector } from '../../../../protocol/private-cluster.ts';
import { isJob } from '../../../../protocol/run-state.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import type { AnyCommand, CommandGuard } from '../../../foundation/catalog/core/command.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { mayUseHost } from '../../../foundation/hosts/core/hosts.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { refuseReservedName } from '../../../traffic/dns/core/name-claims.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import { readAppOperation } from '../../../workloads/apps/core/operations.ts';
import { forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { appRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { grantRecords, hostRequestRecords } from '../records.ts';
import { candidateTeamsOf, namedBy } from './acquire-name.ts';
import { refuseExcesses } from './check-ceilings.ts';
import { isOwnForkRoute, refuseForForks } from './check-fork.ts';
import { refuseInPreview } from './check-preview.ts';
import { refuseRoute } from './check-route.ts';
import { refuseForeignNames, refuseSpec } from './check-spec.ts';
import { refuseDuringUndeploy, refuseResume, refuseStart } from './check-start.ts';
import { confineNewVersion } from './confinement.ts';
import { refuseUngranted } from './grants.ts';
import { domainOf, isFree, ownerWrite } from './names.ts';
import { refuseOwnHost } from './own-hosts.ts';
import { refuseWithHosts } from './transfers.ts';

/** How many grants are sent to the steward with a command that names no cluster. */
const GRANTS_SENT_MAX = 16;

/** Keeps every command within its team. Stewards, dry runs and stack plans all apply it. */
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
    const networks = ('spec' in command && command.kind !== 'build-definition.put' && command.spec?.networks) || [];
    const domain =
      command.kind === 'route.put' && command.host !== undefined ? domainOf(view, command.host) : undefined;
    return [
      ...keys,
      ...networks.flatMap(({ name }) => [ownerRecords.key('network', name), networkRecords.key(name)]),
      ...(domain ? [ownerRecords.key('domain', domain.name)] : []),
      ...(cluster
        ? [grantRecords.key(team, cluster)]
        : view
            .list(grantRecords.prefix(team))
            .slice(0, GRANTS_SENT_MAX)
            .map(({ key }) => key)),
    ];
  },

  refuse(command, resource, view, actor) {
    if (command.kind === 'token.create' || command.kind === 'member.admit') return refuseOwnHost(view, command);
    const named = namedBy(resource);
    if (named === undefined) return undefined;
    // In a dry run, a free name has not been acquired.
    const team = ownerOf(view, named.kind, named.name) ?? candidateTeamsOf(actor, named.kind)[0];
    const isPreview = named.kind === 'stack' && previewParentOf(view, named.name) !== undefined;
    const refused =
      refuseForAnyone(command, view, team, actor) ??
      (isPreview ? refuseInPreview(command, view) : undefined) ??
      refuseForForks(command, view);
    return refused !== undefined || actor.role === 'admin' ? refused : refuseForTeam(command, view, team ?? '');
  },

  amend: confineNewVersion,

  extraWrites(command, view, context) {
    if (command.kind === 'cluster.delete') {
      // A later cluster with this name must not inherit them.
      return [...view.list(grantRecords.prefix()), ...view.list(hostRequestRecords.prefix(command.cluster))].flatMap(
        ({ key, value }) => (value.cluster === command.cluster ? { key, value: undefined } : []),
      );
    }
    if (command.kind === 'stack.put' && ownerOf(view, 'stack', command.stack) === undefined) {
      // A dry run has not acquired its new stack, but the team's quota must apply to it.
      const [team] = candidateTeamsOf(context.actor, 'stack');
      if (team !== undefined && isFree(view, 'stack', command.stack, team))
        return [ownerWrite({ kind: 'stack', name: command.stack, team, createdAt: timestamp(context) })];
    }
    if (command.kind !== 'network.create' || ownerOf(view, 'network', command.network) !== undefined) return [];
    // Only the plan of a stack gets here, because a real command has acquired the name. Its apps must be able to join.
    const [team] = candidateTeamsOf(context.actor, 'network');
    return team === undefined
      ? []
      : [ownerWrite({ kind: 'network', name: command.network, team, createdAt: timestamp(context) })];
  },
};

/** Protects private clusters, their hosts, and the names of name servers. These rules also bind mesh admins. */
function refuseForAnyone(
  command: AnyCommand,
  view: CatalogView,
  team: string | undefined,
  actor: Actor,
): Refused | undefined {
  const refuseHost = (hostId: HostId | undefined) =>
    hostId === undefined || mayUseHost(view, team, hostId) ? undefined : refuse('conflict', msg('teams.host-reserved'));
  switch (command.kind) {
    case 'app.deploy': {
      const { cluster, stack } = command;
      const owner = ownerOf(view, 'cluster', cluster);
      if (owner === undefined || owner === team) return undefined;
      if (may(actor, 'read', { type: 'cluster', cluster }, view).ok)
        return refuse('conflict', msg('teams.cluster-private', { cluster, team: owner, stack }));
      return refuse('not-found', msg('apps.cluster-not-found', { cluster }), [
        { pointer: '/cluster', detail: msg('apps.field-no-cluster', { cluster }) },
      ]);
    }
    case 'cluster.put': {
      const { cluster, selector } = command;
      if (
        team === undefined ||
        selector.length === 0 ||
        canonicalJson(selector) === canonicalJson(privateSelector(cluster))
      )
        return undefined;
      return refuse('invalid-request', msg('teams.private-selector', { cluster }));
    }
    case 'route.put':
      return refuseReservedName(view, command.host);
    case 'cluster.delete':
      return refuseWithHosts(view, command.cluster);
    case 'volume.create':
      return refuseHost(command.hostId ?? command.plannedHostId);
    case 'volume.move':
    case 'volume.reset':
    case 'seed.copy':
      return refuseHost(command.toHostId);
    default:
      return undefined;
  }
}

function refuseForTeam(command: AnyCommand, view: CatalogView, team: string): Refused | undefined {
  switch (command.kind) {
    case 'version.create':
      return (
        refuseSpec(view, command.spec, { team, stack: command.stack }) ??
        refuseExcesses(view, command.spec, { ...command, team })
      );
    case 'app.deploy':
    case 'app.rollback': {
      const spec = specOfCommand(command, view);
      const target = { ...command, team };
      return (
        spec &&
        (refuseForeignNames(view, spec, target) ??
          refuseStart(view, spec, target) ??
          refuseDuringUndeploy(view, target))
      );
    }
    case 'app.scale':
    case 'app.restart':
    case 'autoscale.set': {
      const { stack, app, cluster } = command;
      const target = { team, stack, app, cluster };
      const deployment = view.get(appRecords.key(stack, app))?.deployments.find((each) => each.cluster === cluster);
      if (deployment === undefined || (command.kind === 'app.scale' && command.replicas <= deployment.replicas))
        return refuseDuringUndeploy(view, target);
      const spec = view.get(versionRecords.key(stack, app, deployment.version))?.spec;
      return (
        (spec && refuseForeignNames(view, spec, target)) ??
        refuseResume(view, deployment.version, target) ??
        refuseDuringUndeploy(view, target)
      );
    }
    case 'operation.cancel': {
      // Cancelling the removal of a deployment starts its containers again.
      const operation = readAppOperation(view, command.operationId);
      const app = operation && view.get(appRecords.key(operation.stack, operation.app));
      const deployment = app?.deployments.find((each) => each.operationId === command.operationId);
      if (app === undefined || isJob(app) || deployment?.replicas !== 0) return undefined;
      const target = { stack: app.stack, app: app.name, team, cluster: deployment.cluster };
      return refuseResume(view, deployment.version, target) ?? refuseDuringUndeploy(view, target);
    }
    case 'app.put': {
      const app = view.get(appRecords.key(command.stack, command.app));
      const deployment = app?.deployments[0];
      if (deployment === undefined || app?.cron?.suspended !== true || command.suspended !== false) return undefined;
      return refuseResume(view, deployment.version, { ...command, team, cluster: deployment.cluster });
    }
    case 'route.put':
      // Previews and forks have their names without owning a domain.
      return previewParentOf(view, command.stack) || isOwnForkRoute(view, command)
        ? undefined
        : refuseRoute(view, command, team);
    case 'network.create':
      return refuseUngranted(view, { team }, 'macvlan', command.macvlan ? ['/macvlan'] : []);
    case 'volume.create':
      return (
        refuseUngranted(view, { team }, 'nfs', command.nfs ? ['/nfs'] : []) ??
        refuseUngranted(view, { team }, 'driver-options', command.plugin?.encryptedOptions ? ['/plugin/options'] : [])
      );
    default:
      return undefined;
  }
}
