import { msg } from '../../../../protocol/messages/message.ts';
import { PowerInput, type PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import type { CatalogView, DecideContext, Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { refuseLocked } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';

const TITLES = {
  start: 'operation-kinds.start-apps',
  stop: 'operation-kinds.stop-apps',
  restart: 'operation-kinds.restart-apps',
} as const;

/** Returns the title of the operation, which is also the message of its event. */
export const powerTitleOf = (verb: PowerVerb, stack: string) => msg(TITLES[verb], { stack });

export const powerOperationType = (verb: PowerVerb) => operationType(`${verb}-apps`, PowerInput);

/**
 * Returns the groups of apps in the order in which they are acted on. The apps of one group go together.
 *
 * - A start follows the dependencies, and a stop reverses them.
 * - A restart takes the apps that are up one at a time, so that the members of a cluster keep their quorum.
 *   Those that are not up go first and together, because they may need each other to become healthy.
 */
export function powerOrderOf(
  verb: PowerVerb,
  startOrder: readonly (readonly string[])[],
  chosen: readonly string[],
  isUp: (app: string) => boolean,
): string[][] {
  const groupsOf = (apps: readonly string[]) =>
    startOrder.map((group) => group.filter((app) => apps.includes(app))).filter((group) => group.length > 0);
  if (verb === 'start') return groupsOf(chosen);
  if (verb === 'stop') return groupsOf(chosen).toReversed();
  const up = groupsOf(chosen.filter(isUp)).flat();
  return [...groupsOf(chosen.filter((app) => !isUp(app))), ...up.map((app) => [app])];
}

/** Starts the operation, unless the stack is being deployed, or its apps are being started, stopped or restarted already. */
export function startPower(
  verb: PowerVerb,
  { stack, groups, keptDatabases }: PowerInput & { readonly stack: string },
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const fields = {
    title: powerTitleOf(verb, stack),
    stack,
    subject: { type: 'stack' as const },
    locks: ['power'],
    input: { groups, keptDatabases },
  };
  return refuseLocked(view, { stack, name: 'stack' }) ?? powerOperationType(verb).start(fields, view, context);
}
