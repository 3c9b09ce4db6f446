/**
 * The rule of this module: a team's stack gains a need only if the team has its grant, or a mesh admin has approved that very need.
 * The role of the sender decides only what happens otherwise: a mesh admin is asked, and everyone else is refused.
 */

import { approvalLimits } from '../../../../protocol/foundation/approvals.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Approval } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { GuardContext } from '../../../foundation/catalog/core/command.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type Refused,
  refuse,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { candidateTeamsOf } from './acquire-name.ts';
import { approvalsOf, approvalWrite, approvedNeedsOf, askForApproval } from './approvals.ts';
import type { Change, Gain } from './gains.ts';
import { isGranted, refuseUngranted } from './grants.ts';
import { type Need, needOfDockerVolume, needsOfAdoption, needsOfVersion, needsOfVolume, type Scope } from './needs.ts';
import { needsOfRoute } from './route-needs.ts';

/** A need that a stack would gain without a grant or an approval. */
export interface UnmetNeed extends Need {
  readonly gain: Gain;
  readonly team: string;
}

/** Returns the team whose rights apply to a stack. A dry run has not acquired its new stack yet. */
export function teamOf({ before, after }: Change, stack: string, actor: Actor): string | undefined {
  const [candidate] = candidateTeamsOf(actor, 'stack');
  const owner = ownerOf(after, 'stack', stack);
  if (owner !== undefined) return owner;
  // A member whose stack was just given to the mesh admins has the rights of no team.
  if (actor.role !== 'admin') return candidate ?? '';
  return readStack(before, stack) === undefined ? candidate : undefined;
}

/** Lists what a gain uses outside its stack. */
export function needsOfGain(scope: Scope, gain: Gain, table = () => readRouteTable(scope.view)): Need[] {
  switch (gain.is) {
    case 'version':
      return needsOfVersion(scope, gain.version);
    case 'volume':
      return needsOfVolume(scope.view, gain.volume);
    case 'docker-volume':
      return [needOfDockerVolume(gain.hostName, gain.name)];
    case 'adopted-app':
      return needsOfAdoption(scope, gain.app);
    case 'route': {
      // A team may change the options of a route whose domain it has lost.
      const kept = gain.replaces ? needsOfRoute(scope, gain.replaces, table()).map(({ name }) => name) : [];
      return needsOfRoute(scope, gain.route, table()).filter(({ name }) => !kept.includes(name));
    }
  }
}

/** Returns the cluster in which a need must be granted. Undefined stands for any: a volume or a stored version is in none. */
function clusterOf(gain: Gain, { grant }: Need): string | undefined {
  // The port of a route opens on the hosts of every cluster.
  if (gain.is === 'route') return 'default';
  // The grant is for the cluster of the volume's host, whichever cluster its app is deployed to.
  return gain.is === 'version' && grant !== 'adopt-volumes' ? gain.cluster : undefined;
}

/** Lists the needs of some gains that neither a grant nor an approval allows. Those of versions that start come first. */
export function unmetNeedsOf(change: Change, gains: readonly Gain[], actor: Actor): UnmetNeed[] {
  const { after: view } = change;
  let routes: ReturnType<typeof readRouteTable> | undefined;
  const table = () => {
    routes ??= readRouteTable(view);
    return routes;
  };
  const isStored = (gain: Gain) => gain.is === 'version' && gain.cluster === undefined;
  return [...gains.filter((gain) => !isStored(gain)), ...gains.filter(isStored)].flatMap((gain) => {
    const { stack } = gain;
    const team = teamOf(change, stack, actor);
    if (team === undefined) return [];
    const scope = { view, stack, team };
    const isAllowed = (need: Need) =>
      need.denial === undefined && (!need.grant || isGranted(view, team, need.grant, clusterOf(gain, need)));
    const beyond = needsOfGain(scope, gain, table).filter((need) => !isAllowed(need));
    if (beyond.length === 0) return [];
    const kept = gain.is === 'version' ? keptVersionOf(change, gain.version, actor) : undefined;
    const keptNeeds = kept === undefined ? [] : needsOfVersion(scope, kept).map(({ name }) => name);
    const approved = [...approvalsFor(scope, gain), ...keptNeeds];
    return beyond.flatMap((need) => (approved.includes(need.name) ? [] : { ...need, gain, team }));
  });
}

/** The options of a volume's driver are not part of its need, so an approval does not cover a new volume with the same name. */
function approvalsFor({ view, stack }: Scope, gain: Gain): string[] {
  const isNewVolume = gain.is === 'volume' && !gain.isExisting;
  return approvedNeedsOf(view, stack).filter((need) => !(isNewVolume && need.startsWith('driver-options=')));
}

/** Returns the version whose needs a new one may keep, because its app ran that version when the sender's operation began. */
export function keptVersionOf(
  { before }: Change,
  { stack, app }: Version,
  { keptVersion }: Actor,
): Version | undefined {
  const isSameApp = keptVersion?.stack === stack && keptVersion.app === app;
  return isSameApp ? before.get(versionRecords.key(stack, app, keptVersion.number)) : undefined;
}

/** Checks whether an actor can approve a need. Nothing can be approved for a preview, which runs the code of any branch. */
export const canApprove = ({ after }: Change, { gain, name }: UnmetNeed, { role, restriction }: Actor): boolean =>
  role === 'admin' &&
  restriction === undefined &&
  name.length <= approvalLimits.needLength &&
  previewParentOf(after, gain.stack) === undefined;

/** Refuses the gains that go beyond a team's rights, or returns the writes that store their approvals. */
export function checkNeeds(change: Change, gains: readonly Gain[], context: GuardContext): Refused | Write[] {
  const { actor, assumesApproval } = context;
  const unmet = unmetNeedsOf(change, gains, actor);
  const refused = unmet.filter((need) => !canApprove(change, need, actor));
  if (refused[0] !== undefined) return refuseNeed(change, refused[0], refused);
  const wanted = approvalsWanted(change, unmet, context);
  const missing = wanted.filter(({ need }) => !assumesApproval && !actor.approvedNeeds?.includes(need));
  const full = wanted.find(
    ({ stack }) => approvalsOf(change.after, stack).length + wanted.length > approvalLimits.perStack,
  );
  if (full) return refuse('quota-exceeded', msg('needs.too-many', { ...full, max: approvalLimits.perStack }));
  return askForApproval(missing) ?? wanted.map(approvalWrite);
}

/** Returns one approval for each need of each stack. */
export function approvalsWanted({ after }: Change, unmet: readonly UnmetNeed[], context: GuardContext): Approval[] {
  const approvedAt = timestamp(context);
  const approvals = unmet.map(({ name: need, grant, team, gain: { stack } }) => ({
    stack,
    stackCreatedAt: readStack(after, stack)?.createdAt ?? approvedAt,
    team,
    need,
    ...(grant && { grant }),
    approvedBy: context.actor.id,
    approvedAt,
  }));
  return [...new Map(approvals.map((each) => [`${each.stack} ${each.need}`, each])).values()];
}

/**
 * Says why a team may not have a need.
 *
 * @param all the other unmet needs. The refusal points to each field that lacks the same grant.
 */
export function refuseNeed({ before }: Change, need: UnmetNeed, all: readonly UnmetNeed[] = [need]): Refused {
  const { gain, team, grant = 'host-access', name } = need;
  const fields = all.filter((each) => each.gain === gain && each.grant === grant);
  const refused = need.denial ?? refuseUngranted({ team, cluster: clusterOf(gain, need) }, grant, fields);
  if (!gain.isExisting) return refused;
  const params = { what: nameOfGain(gain), need: name, reason: refused.codedDetail };
  if (gain.is === 'version' && gain.isFallback) return refuse('forbidden', msg('needs.fallback', params));
  const hint = isInBin(before, gain.stack) ? removalOf(before, gain) : undefined;
  return refuse(
    'forbidden',
    hint ? msg('needs.existing-in-bin', { ...params, command: hint }) : msg('needs.existing', params),
  );
}

function nameOfGain(gain: Gain): string {
  if (gain.is === 'route') return `${gain.stack}/${gain.route.app} (${formatRoute(gain.route)})`;
  if (gain.is === 'volume') return `${gain.stack}/${gain.volume.name}`;
  return gain.is === 'version' ? `${gain.stack}/${gain.version.app}` : gain.stack;
}

/** Returns the command after which a stack can leave the bin without this part. */
function removalOf(view: CatalogView, gain: Gain): string | undefined {
  if (gain.is === 'route') return `shoal route rm ${gain.stack}/${gain.route.app} ${gain.route.id}`;
  if (gain.is !== 'version') return undefined;
  const app = `${gain.stack}/${gain.version.app}`;
  if (readApp(view, gain.stack, gain.version.app)?.cron) return `shoal app set ${app} --suspend`;
  return `shoal app undeploy ${app}${gain.cluster === 'default' ? '' : ` --cluster ${gain.cluster}`}`;
}
