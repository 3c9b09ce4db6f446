import { FORK_LIMITS, type ForkLimit } from '../../../../protocol/data/fork-limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { isPreviewNetwork } from '../../../stacks/deploys/core/preview-names.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { startDeploy } from '../../../stacks/deploys/core/start-deploy.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { canRequireSignIn, pointersAround } from '../../../tenancy/teams/core/check-fork.ts';
import { isFree, isInUse } from '../../../tenancy/teams/core/names.ts';
import { usedNameRecords } from '../../../tenancy/teams/records.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { databaseKeyOf, storedLinksOf } from '../../../traffic/network/core/database-links.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import {
  deployStateOf,
  inheritedSettingsOf,
  markChanged,
  previewParentOf,
  putStack,
  readStack,
} from '../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { forkActorIdOf, isBusy } from './leftovers.ts';

/** Takes the backup of a fork's source, and empties the fork. */
export function forkActorOf(view: CatalogView, stack: string): Actor {
  const id = forkActorIdOf(stack);
  const team = ownerOf(view, 'stack', stack);
  return team === undefined ? { id, role: 'admin' } : { id, role: 'member', teams: [{ team, role: 'developer' }] };
}

/** Refuses a name under which anything exists, because removing the fork would delete it. The new preview of a source is an exception. */
export function refuseName(
  view: CatalogView,
  name: string,
  source: string,
  team: string | undefined,
): Refused | undefined {
  const owner = ownerOf(view, 'stack', name);
  const isOwn =
    team === undefined
      ? owner === undefined && view.get(usedNameRecords.key('stack', name))?.team === undefined
      : owner === team || isFree(view, 'stack', name, team);
  const isEmpty =
    (previewParentOf(view, name) === source ? !isBusy(view, name) : !isInUse(view, 'stack', name)) &&
    (deployStateOf(view, name) ?? view.get(gitStackRecords.key(name))) === undefined &&
    view.list(networkRecords.prefix()).every(({ value }) => !isPreviewNetwork(name, value.name));
  return isOwn && isEmpty ? undefined : refuseField('conflict', '/as', msg('forks.name-taken', { name }));
}

/** Returns the write that creates a fork, with its limits and the settings of its source. */
export function stackWrite(view: CatalogView, name: string, fork: ForkOrigin, nowMs: number): Write {
  const model = readStack(view, fork.source);
  const stack = readStack(view, name) ?? {
    ...(model && inheritedSettingsOf(model)),
    id: stackIdOf(view, name),
    name,
    createdAt: timestamp({ nowMs }),
  };
  return { key: stackRecords.key(name), value: { ...stack, fork } };
}

/** Creates a fork and starts its first deploy, in one write. So nothing of a fork ever exists without its limits. */
export function startFork(command: CommandOf<'stack.fork'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _, origin, team, backup, ...fields } = command;
  const { stack, digest } = fields;
  const deploy = (on: CatalogView) =>
    startDeploy({ ...fields, kind: 'stack.deploy', cause: 'fork' }, on, context, 'stack-fork', {
      copiesData: true,
      ...(backup && { backup }),
    });
  if (runningOperationOf(view, stack)?.input.digest === digest) return deploy(view);
  // The source of a stored stack may no longer exist.
  if (
    ownerOf(view, 'stack', stack) !== team ||
    (readStack(view, origin.source) && ownerOf(view, 'stack', origin.source) !== team)
  )
    return refuse('conflict', msg('forks.other-team', { source: origin.source }));
  const created = refuseName(view, stack, origin.source, team) ?? putStack({ kind: 'stack.put', stack }, view, context);
  return created.ok ? deploy(overlay(view, [stackWrite(view, stack, origin, context.nowMs)])) : created;
}

/** Lists what users have added to a fork while a limit was lifted, and what would get around it. */
function obstaclesOf(view: CatalogView, stack: string, limit: ForkLimit): string[] {
  const apps = view.list(appRecords.prefix()).flatMap(({ value: app }) => {
    const specs = app.deployments.flatMap(({ version }) => readVersion(view, app, version)?.spec ?? []);
    const isAround = specs.some((spec) =>
      app.stack === stack
        ? pointersAround(view, spec, stack, limit).length > 0
        : limit === 'network' && spec.networks?.some(({ name }) => isPreviewNetwork(stack, name)),
    );
    return isAround ? `${app.stack}/${app.name}` : [];
  });
  const routes = limit === 'url' ? liveRoutes(view, stack) : [];
  const links = limit === 'network' ? storedLinksOf(view, stack) : [];
  return [
    ...apps,
    ...routes.flatMap(({ options: _, ...route }) => (canRequireSignIn(route) ? [] : formatRoute(route))),
    ...links.flatMap((link) => (link.database.stack === stack ? [] : databaseKeyOf(link))),
  ];
}

export function setLimits(
  { stack, lift = [], apply = [] }: CommandOf<'fork.set-limits'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  const record = readStack(view, stack);
  if (record?.fork === undefined) return refuse('not-found', msg('forks.not-a-fork', { stack }));
  const before = record.fork.limits;
  const both = lift.find((limit) => apply.includes(limit));
  if (both !== undefined)
    return refuseField('invalid-request', '/apply', msg('forks.lifted-and-applied', { limit: both }));
  for (const limit of apply) {
    const names = before.includes(limit) ? [] : obstaclesOf(view, stack, limit).slice(0, 8);
    if (names.length > 0) return refuseField('conflict', '/apply', msg('forks.cannot-apply', { limit, names }));
  }
  const limits = FORK_LIMITS.filter(
    (limit) => apply.includes(limit) || (before.includes(limit) && !lift.includes(limit)),
  );
  const fork = { ...record.fork, limits };
  return accept(fork, { key: stackRecords.key(stack), value: markChanged({ ...record, fork }, 'settingsMs', nowMs) });
}
