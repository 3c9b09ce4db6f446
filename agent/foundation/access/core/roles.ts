import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { actionOf } from '../../../../protocol/foundation/actions.ts';
import type { Restriction } from '../../../../protocol/foundation/restriction.ts';
import { teamResourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';

/** What each role may do with its team's things, besides what the lower roles may. An unlisted action is for mesh admins only. */
const actionsByRole: Readonly<Record<TeamRole, readonly AccessAction[]>> = {
  guest: ['read', 'image.pull'],
  developer: [
    'config.read',
    'build-log.read',
    'shell.open',
    'container.power',
    'stack.put',
    'owner.claim',
    'app.put',
    'app.delete',
    'version.create',
    'version.delete',
    'app.deploy',
    'app.scale',
    'app.undeploy',
    'app.rollback',
    'app.restart',
    'app.rollout',
    'app.traffic',
    'operation.cancel',
    'operation.retry',
    'secret.set',
    'secret.delete',
    'image.push',
    'image.preheat',
    'seed.add',
    'seed.copy',
    'seed.delete',
    'volume.create',
    'volume.update',
    'volume.delete',
    'volume.reset',
    'volume.move',
    'backup.create',
    'backup.add',
    'backup.delete',
    'backup.schedule',
    'backup.restore',
    'backup.export',
    'database.create',
    'database.adopt',
    'database.rotate',
    'database.delete',
    'database.import',
    'database.convert',
    'database.upgrade',
    'network.create',
    'network.delete',
    'route.put',
    'route.delete',
    'job.stop',
    'build-definition.put',
    'build-definition.delete',
    'build.start',
    'build.upload',
    'build.cancel',
    'build.rerun',
    'webhook.set',
    'git-stack.put',
    'git-stack.delete',
    'git-stack.push',
    'git-stack.confirm',
    'autoscale.set',
    'autoscale.delete',
    'stack.deploy',
    'stack.delete',
    'stack.rename',
    'fork.set-limits',
    'updates.set',
    'updates.start',
    'stack-forge.set',
    'previews.set',
    'previews.refresh',
    'preview.approve',
    'database.link',
    'database.unlink',
    'silence.create',
    'silence.delete',
  ],
  admin: [
    'audit.read',
    'invitation.create',
    'invitation.revoke',
    'robot.create',
    'team.put',
    'membership.put',
    'membership.delete',
    'owner.set',
    'token.create',
    'token.revoke',
    'host.set',
    'host.drain',
    'host.remove',
    'cluster.request-host',
    'cluster.remove-host',
    'cluster.put',
    'cluster.delete',
    'image.untag',
    'image.delete',
    'repository.put',
    'repository.delete',
    'namespace.put',
    'replication.put',
    'replication.delete',
    ...teamResourceKinds.flatMap((kind) => [actionOf(kind, 'put'), actionOf(kind, 'delete')]),
  ],
};

const lowestFirst: readonly TeamRole[] = ['guest', 'developer', 'admin'];
const neededRoles = new Map(
  lowestFirst.flatMap((role) => actionsByRole[role].map((action) => [action, role] as const)),
);

/** Returns the lowest team role that allows an action, or undefined if only mesh admins may perform it. */
export const roleNeededFor = (action: AccessAction): TeamRole | undefined => neededRoles.get(action);

/** Checks whether a role in a team allows an action on that team's things. */
export function roleAllows(role: TeamRole, action: AccessAction): boolean {
  const needed = roleNeededFor(action);
  return needed !== undefined && lowestFirst.indexOf(role) >= lowestFirst.indexOf(needed);
}

const registryActions = new Set<AccessAction>(['image.pull', 'image.push', 'image.untag', 'image.delete']);

/** Checks whether an action is within the token scope `registry`. */
export const isRegistryAction = (action: AccessAction): boolean => registryActions.has(action);

const readingActions: readonly AccessAction[] = ['read', 'image.pull', 'build-log.read'];

/** Each action of `deploy` checks a restricted actor's request further: in the stack planner, the builds and the git stacks. */
const actionsByRestriction: Readonly<Record<Restriction, readonly AccessAction[]>> = {
  read: readingActions,
  deploy: [...readingActions, 'stack.deploy', 'git-stack.put', 'build.upload', 'seed.add'],
};

/** Checks whether a restriction leaves an action to the actors that have it anyway. */
export const restrictionAllows = (restriction: Restriction, action: AccessAction): boolean =>
  actionsByRestriction[restriction].includes(action);

const issuingActions = new Set<AccessAction>([
  'access-token.create',
  'ssh-key.add',
  'robot.create',
  'invitation.create',
  'membership.answer',
  'user.reset-password',
  'user.update',
  'oidc.put',
  'oidc.delete',
  'second-factor.reset',
  'sign-in-policy.put',
  'sign-in-policy.delete',
]);

/** Checks whether an action hands out access. A token may not, or it could obtain a wider or longer-lived one. */
export const isIssuingAction = (action: AccessAction): boolean => issuingActions.has(action);
