import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AdmitCommand } from '../../../../protocol/schemas/foundation/admission.ts';
import type { TokenRecord } from '../../../../protocol/schemas/foundation/join-token.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { includesOnAllHosts, includesPrivilege } from '../../../../protocol/tenancy/team-values.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { workerNameOf } from '../../../foundation/hosts/core/admission.ts';
import { evictionRecords, tokenRecords } from '../../../foundation/hosts/records.ts';
import { restoreRecord } from '../../../workloads/apps/records.ts';
import { hasAddedHost, isGranted, ownHostsOf, privilegesOf, refuseUngranted } from './grants.ts';
import { grantsOf, needsOfSpec } from './needs.ts';

/** Each team's share of the mesh's hosts. Removed hosts stay in the catalog for good. */
const HOSTS_MAX = 32;
const HOSTS_EVER_MAX = 500;

/** Checks whether a token would make a worker of the mesh that this one was restored from a full member, or change its team or name. */
function changesRole(view: CatalogView, hostId: HostId, token: TokenRecord): boolean {
  const before = view.get(restoreRecord.key())?.hosts.find((host) => host.hostId === hostId);
  // The volumes of global apps are named after their host.
  return (
    before?.worker !== undefined &&
    (!token.worker || token.team !== before.worker.team || workerNameOf(token, hostId) !== before.name)
  );
}

/** Refuses a join token for a team's own hosts, or a join with it, unless the team has the grant and is within its share. */
export function refuseOwnHost(
  view: CatalogView,
  command: CommandOf<'token.create'> | AdmitCommand,
): Refused | undefined {
  const isJoin = command.kind === 'member.admit';
  const stored = isJoin ? view.get(tokenRecords.key(command.tokenId)) : undefined;
  if (isJoin && (stored?.secretHash !== command.secretHash || stored.usedBy.includes(command.hostId))) return undefined;
  const { team, cluster } = (isJoin ? stored : command) ?? {};
  if (isJoin && stored !== undefined && changesRole(view, command.hostId, stored))
    return refuse('conflict', msg('worker-data.rejoin-as-worker', { host: command.name }));
  if (team === undefined || cluster === undefined) return undefined;
  const ever = ownHostsOf(view, team);
  const hosts = ever.filter((hostId) => view.get(evictionRecords.key(hostId)) === undefined);
  if (hosts.length >= HOSTS_MAX || ever.length >= HOSTS_EVER_MAX)
    return refuse('quota-exceeded', msg('workers.too-many-hosts', { team, max: HOSTS_MAX, maxEver: HOSTS_EVER_MAX }));
  if (isGranted(view, team, 'own-hosts', cluster)) return undefined;
  return refuseUngranted({ team, cluster }, 'own-hosts', [{ pointer: '/cluster' }]);
}

/** Checks whether a replica uses an option that its team has no grant for, other than `own-hosts`. */
export function needsOwnHost(
  view: CatalogView,
  {
    stack,
    cluster,
    spec,
  }: { readonly stack: string; readonly cluster: string; readonly spec: VersionSpec | undefined },
): boolean {
  const team = cluster === 'default' ? undefined : ownerOf(view, 'stack', stack);
  if (team === undefined || spec === undefined) return false;
  const held = privilegesOf(view, team, cluster);
  // After the grant is revoked, or the cluster made public, such replicas must not move to the cluster's other hosts.
  if (!held.includes('own-hosts') && !hasAddedHost(view, team, cluster)) return false;
  const needs = grantsOf(needsOfSpec({ view, stack, team }, spec));
  return needs.some((need) => includesPrivilege(['own-hosts'], need) && !includesOnAllHosts(held, need));
}
