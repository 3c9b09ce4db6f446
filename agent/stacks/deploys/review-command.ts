import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { liveRoutes } from '../../traffic/ingress/core/live-routes.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { inventoryOf } from './core/inventory.ts';
import { readLiveApp } from './core/overrides/app-fields.ts';
import { describeHiddenAddresses } from './core/plan-routes.ts';
import { mountRisks } from './core/review/mount-risks.ts';
import { findTraps } from './core/traps/find-traps.ts';
import type { StacksDeps } from './deps.ts';
import { secretCodecOf } from './overrides.ts';
import { isSplitEvenly } from './plan/draft-deploy.ts';
import { dependenciesOf } from './present.ts';
import { checkStoredVersion } from './source/foreign-source.ts';

/** The commands that change a stack without a plan. */
export const reviewedCommands = [
  'app.deploy',
  'app.rollback',
  'app.scale',
  'app.put',
  'app.undeploy',
  'app.delete',
  'autoscale.set',
  'route.put',
  'secret.set',
] as const;

type Reviewed = CommandOf<(typeof reviewedCommands)[number]>;

/** Returns the warnings that a stack's plan would give for the same change. @throws ShoalError conflict */
export function reviewCommand(deps: StacksDeps, command: Reviewed, actor: Actor): Message[] {
  if (command.kind === 'app.deploy' || command.kind === 'app.rollback') checkStoredVersion(deps, command, actor);
  let found: ReturnType<typeof trapsOf> = [];
  try {
    found = trapsOf(deps, command, actor);
  } catch (error) {
    // The steward reports a refusal itself, and a secret that cannot be read must stay replaceable.
    if (!(error instanceof ShoalError)) throw error;
  }
  const refusal = found.find(({ level }) => level === 'error');
  if (refusal) throw new ShoalError('conflict', refusal.message);
  const isContested = (command.kind === 'app.deploy' || command.kind === 'app.rollback') && isSplitEvenly(deps);
  return [...found.map(({ message }) => message), ...(isContested ? [msg('stacks.split-evenly')] : [])];
}

function trapsOf(deps: StacksDeps, command: Reviewed, actor: Actor) {
  const { stack } = command;
  const { before, verdict } = decideLocally(deps, command, actor);
  const draft = { before, view: overlay(before, verdict.writes) };
  const own = command.kind === 'secret.set' ? undefined : command.app;
  // The change may make its app the client of one that sleeps, or that has an internal route.
  const routed = liveRoutes(before, stack).flatMap((route) => (route.internal ? route.app : []));
  const others = before
    .list(appRecords.prefix(stack))
    .flatMap(({ value }) => (own === undefined || value.sleepAfterMs || routed.includes(value.name) ? value.name : []));
  const names = own === undefined ? others : [own, ...others];
  const hosts = deps.platform.hosts();
  const current = dependenciesOf(deps, stack);
  const dependencies = { before: current, after: current };
  const secrets = secretCodecOf(deps, stack);
  const traps = findTraps(draft, { stack, names, pruned: [], hosts, secrets, dependencies });
  if (command.kind === 'route.put')
    return [...traps, ...describeHiddenAddresses(draft, command).map((message) => ({ level: 'warning', message }))];
  if (command.kind !== 'app.deploy' && command.kind !== 'app.rollback') return traps;
  const appIn = (view: CatalogView) => {
    const live = readLiveApp(view, stack, command.app);
    return new Map(live?.app.deployments.length && live.app.mode !== 'job' ? [[command.app, live]] : []);
  };
  const sides = { before: appIn(before), after: appIn(draft.view) };
  const lost = [...mountRisks(draft, stack, sides, inventoryOf(before, stack).pins)].filter(({ hasData }) => hasData);
  return [...lost.map(({ message }) => ({ level: 'risk', message })), ...traps];
}
