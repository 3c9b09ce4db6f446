import { awaitedPortsField, portsToAwait, routesOfApp } from '../../../traffic/ingress/core/awaited-ports.ts';
import { routeIdOf } from '../../../traffic/ingress/core/route-decisions.ts';
import type { AppChanges, PinnedApp } from './change-set.ts';
import type { Draft } from './draft.ts';

/**
 * Makes the deploy of an app wait for the ports of the routes that it will have, because they are changed only afterwards. Its
 * undo waits for none: the routes are still the new ones then.
 */
export function withAwaitedPorts({ before, view }: Draft, definition: PinnedApp, changes: AppChanges): AppChanges {
  const { stack, app } = changes.deploy;
  const namedIds = (definition.routes ?? []).map((route) => routeIdOf({ stack, app }, route));
  const ports = portsToAwait(routesOfApp(view, stack, app), namedIds);
  const field = awaitedPortsField(routesOfApp(before, stack, app), ports);
  if (!('awaitedPorts' in field)) return changes;
  return {
    ...changes,
    deploy: { ...changes.deploy, ...field },
    undo: changes.undo.map((command) => (command.kind === 'app.deploy' ? { ...command, awaitedPorts: [] } : command)),
  };
}
