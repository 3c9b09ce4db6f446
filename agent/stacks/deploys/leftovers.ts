import { fromAllContainers } from '../../../protocol/extra-containers.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { ChangeSet } from './core/change-set.ts';
import { appsToKeep, firstStartOf, hasData } from './core/first-starts.ts';
import { inventoryOf, volumesOf } from './core/inventory.ts';
import type { Execution } from './execution.ts';

const startingApps = ({ deps: { records, view }, stack }: Execution, { apps }: ChangeSet): string[] =>
  apps.flatMap(({ name }) => (firstStartOf(records, stack, name, view.containersOf(stack, name)) ? name : []));

/** Returns the apps that a revert leaves as they are. A user who cancels a deploy wants all of it undone. */
export function keptApps(run: Execution, changes: ChangeSet): ReadonlySet<string> {
  const { problem, apps: steps } = run.operation;
  const { apps } = changes.document;
  if (problem?.code === 'cancelled') return new Set();
  const withData = apps.flatMap((app) => (hasData(run.deps.records, run.stack, app) ? app.name : []));
  return appsToKeep(apps, steps, startingApps(run, changes), withData);
}

/** Checks whether a command changes a secret that only kept apps use. */
export function isOfKeptSecret({ document }: ChangeSet, kept: ReadonlySet<string>, command: Command): boolean {
  const users = document.apps.filter(({ spec }) =>
    fromAllContainers(spec, ({ secrets }) => secrets).some(
      ({ name }) => 'secret' in command && name === command.secret,
    ),
  );
  return users.length > 0 && users.every(({ name }) => kept.has(name));
}

/** Tells the user what a failed deploy leaves behind. */
export function describeLeftovers(
  run: Execution,
  changes: ChangeSet,
  kept: ReadonlySet<string> = new Set(),
): Message[] {
  const { stack, deps } = run;
  const names = startingApps(run, changes);
  const others = [...kept].filter((name) => !names.includes(name) && run.step(name).change !== 'unchanged');
  const volumes = volumesOf(deps.records, stack, inventoryOf(deps.records, stack))
    .filter(({ name }) => !changes.existingVolumes.includes(name))
    .map(({ name }) => `${stack}/${name}`);
  return [
    ...(names.length > 0 ? [msg('stacks.left-starting', { names, app: `${stack}/${names[0]}` })] : []),
    ...(others.length > 0 ? [msg('stacks.left-needed', { names: others })] : []),
    ...(volumes.length > 0 ? [msg('stacks.volumes-kept', { volumes })] : []),
  ];
}
