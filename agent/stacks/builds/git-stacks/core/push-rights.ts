import type { StackRisk } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { TEAMLESS_PUSH, teamPushActor } from '../../../../foundation/access/core/push-actors.ts';
import type { Actor } from '../../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import type { GitStackRecord } from '../../../deploys/git-records.ts';
import { buildActor } from '../../core/rights.ts';

/** Returns the actor of a stack's pushes, regardless of who connected it. The planner also limits it to the accepted needs. */
export function pushActor(view: CatalogView, stack: Pick<GitStackRecord, 'stack' | 'team'>): Actor {
  const owner = ownerOf(view, 'stack', stack.stack);
  return buildActor(view, stack, owner === undefined ? TEAMLESS_PUSH : teamPushActor(owner).id);
}

interface Review {
  /** Present if a user has confirmed a dry run. */
  readonly acceptedRisks: readonly string[] | undefined;
  /** Whether the apps and routes that the push removes were not defined by an earlier commit. */
  readonly isTakeover: boolean;
}

/** Returns the risks that make a push wait for a member. */
export const blockingRisks = (risks: readonly StackRisk[], { acceptedRisks, isTakeover }: Review): StackRisk[] =>
  risks.filter(({ id, kind, blocksPush, needsConfirmation }) => {
    if (acceptedRisks?.includes(id)) return false;
    const isRemoval = needsConfirmation || kind === 'app-removed';
    return blocksPush || (isRemoval && (isTakeover || acceptedRisks !== undefined));
  });
