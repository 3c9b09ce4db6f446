import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { routeIdOf } from '../../../traffic/ingress/core/route-decisions.ts';
import type { ChangeSet } from './change-set.ts';
import { union } from './inventory.ts';
import type { StackRun } from './operation-types.ts';
import { readLiveApp } from './overrides/app-fields.ts';
import { filterFields } from './overrides/fields.ts';
import { currentSecret } from './plan-objects.ts';
import { appOf, hasEnded, removedAppsOf } from './progress.ts';

/** Returns a digest of what users can edit, by the name of the app or secret. The autoscaler's changes do not affect it. */
export function editableStateOf(
  view: CatalogView,
  stack: string,
  { before, apps, setup }: ChangeSet,
  hash: (value: unknown) => string,
): Record<string, string> {
  const names = union(
    before.apps,
    apps.map(({ name }) => name),
  );
  const ofApps = names.map((name) => {
    const { fields = {} } = readLiveApp(view, stack, name) ?? {};
    const keepsCount = apps.some((each) => each.name === name && each.deploy.replicas === undefined);
    const isCountIgnored = keepsCount || (fields.autoscale !== undefined && fields.replicas !== '0');
    const isCount = (key: string) => key.startsWith('clusters.') || (key === 'replicas' && isCountIgnored);
    return [`${stack}/${name}`, hash(filterFields(fields, (key) => !isCount(key)))];
  });
  const ofSecrets = setup.flatMap((command) =>
    command.kind === 'secret.set' ? [[command.secret, hash(currentSecret(view, stack, command.secret) ?? '')]] : [],
  );
  return Object.fromEntries([...ofApps, ...ofSecrets]);
}

/** Lists what a command sets, as paths. A path includes everything below it. */
export function targetsOf(view: CatalogView, command: Command): string[] {
  switch (command.kind) {
    case 'app.deploy': {
      const { app, cluster, startsRun, spec, replicas, autoscale, schedule, timeZone, alerts, metrics, sleepAfterMs } =
        command;
      if (startsRun && spec === undefined) return [];
      return [
        `apps/${app}/clusters/${cluster}/version/`,
        ...givenOf({ replicas, autoscale }, `apps/${app}/clusters/${cluster}`),
        ...givenOf({ schedule, timeZone, alerts, metrics, sleepAfterMs }, `apps/${app}`),
      ];
    }
    case 'app.put': {
      const { kind: _kind, stack: _stack, app, ...settings } = command;
      return givenOf(settings, `apps/${app}`);
    }
    case 'app.rollback':
      return [`apps/${command.app}/clusters/${command.cluster}/version/`];
    case 'app.scale':
      return [`apps/${command.app}/clusters/${command.cluster}/replicas/`];
    case 'autoscale.set':
    case 'autoscale.delete':
      return [`apps/${command.app}/clusters/${command.cluster}/autoscale/`];
    case 'app.undeploy':
      return [`apps/${command.app}/clusters/${command.cluster}/`];
    case 'app.delete':
      return [`apps/${command.app}/`];
    case 'route.put':
      return [`apps/${command.app}/routes/${routeIdOf(view, command, command)}/`];
    case 'route.delete':
      return [`apps/${command.app}/routes/${command.route}/`];
    case 'secret.set':
      return [`secrets/${command.secret}/`];
    default:
      return [];
  }
}

const givenOf = (settings: object, parent: string): string[] =>
  Object.entries(settings).flatMap(([name, value]) => (value === undefined ? [] : `${parent}/${name}/`));

/** Lists the commands that a running deploy may still send, including those that undo it after a failure. */
function pendingCommands(operation: StackRun, changes: ChangeSet): Command[] {
  const deletionOf = (app: string): Command => ({ kind: 'app.delete', stack: operation.stack, app });
  const removals = removedAppsOf(operation, changes).map(deletionOf);
  if (operation.isCommitted) return removals;
  const isReverted = (app: string) =>
    hasEnded(operation, 'revert-apps') || hasEnded(operation, 'revert-apps', `revert ${app}`);
  const undo = changes.rollsBack
    ? [
        ...changes.undoFirst,
        ...changes.apps.flatMap(({ name, undo }) => (isReverted(name) ? [] : undo)),
        ...changes.undoLast,
      ]
    : [];
  if (operation.problem !== undefined) return undo;
  const ofApps = changes.apps.flatMap(({ name, deploy, routes }): Command[] => {
    const { state, change } = appOf(operation, name);
    const own = change === 'recreate' ? deletionOf(name) : deploy;
    return [...(state === 'done' || state === 'failed' ? [] : [own]), ...routes.flat()];
  });
  return [...(hasEnded(operation, 'prepare-stack') ? [] : changes.setup), ...ofApps, ...removals, ...undo];
}

/** Checks whether a running deploy could overwrite an edit. */
export function mayOverwrite(view: CatalogView, operation: StackRun, changes: ChangeSet, edit: Command): boolean {
  const edited = targetsOf(view, edit);
  return pendingCommands(operation, changes)
    .flatMap((command) => targetsOf(view, command))
    .some((pending) => edited.some((target) => target.startsWith(pending) || pending.startsWith(target)));
}
