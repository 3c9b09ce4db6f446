import { createHash } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { AnyCommand, CommandTable } from '../../foundation/catalog/core/command.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Accepted, CatalogView, DecideContext, Verdict, Write } from '../../foundation/catalog/core/verdict.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { readStack } from './core/stacks.ts';

export interface LocalDecisionDeps {
  readonly hostId: HostId;
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable'>;
  readonly commandTable: CommandTable;
  readonly steward: Pick<Steward, 'refusalOf'>;
  readonly clock: Clock;
}

/** Returns the context for deciding a command on this member. */
export const localContext = ({ hostId, clock }: LocalDecisionDeps, actor: Actor): DecideContext => ({
  nowMs: clock.nowMs(),
  rng: () => clock.random(),
  actor,
  acceptedBy: hostId,
  hash: (content) => createHash('sha256').update(content).digest('hex'),
});

/**
 * Returns how a plan decides its commands. Unless a command is optional, the plan goes on as if a mesh admin had approved its needs.
 * The planner must ask about them before anything is deployed.
 */
export const planDecisions =
  (deps: LocalDecisionDeps, actor: Actor) =>
  (command: AnyCommand, view: CatalogView, { isOptional = false } = {}): Verdict =>
    predictVerdict(deps, command, view, { ...localContext(deps, actor), assumesApproval: !isOptional });

/** Decides a command as its steward would, including the check of quotas. */
export function predictVerdict(
  deps: LocalDecisionDeps,
  command: AnyCommand,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const verdict = deps.commandTable.decide(command, view, context);
  return (verdict.ok && deps.steward.refusalOf(verdict.writes, view, { command, actor: context.actor })) || verdict;
}

/**
 * Decides a command on this member's catalog, as if its stack existed. Nothing is written.
 *
 * @param assumed writes that count as done
 * @returns the verdict, and the catalog that it was decided on
 * @throws ShoalError as the command itself would
 */
export function decideLocally(
  deps: LocalDecisionDeps,
  command: AnyCommand & { readonly stack: string },
  actor: Actor,
  assumed: readonly Write[] = [],
): { readonly before: CatalogView; readonly verdict: Accepted } {
  const { catalog } = deps;
  const context = localContext(deps, actor);
  const decide = (one: AnyCommand, view: CatalogView): Accepted => {
    const verdict = predictVerdict(deps, one, view, context);
    if (!verdict.ok) throw new ShoalError(verdict.code, verdict.codedDetail, { fieldErrors: verdict.fieldErrors });
    return verdict;
  };
  const { stack } = command;
  const view = overlay(catalogViewOf(catalog), assumed);
  const before =
    readStack(view, stack) === undefined ? overlay(view, decide({ kind: 'stack.put', stack }, view).writes) : view;
  return { before, verdict: decide(command, before) };
}
