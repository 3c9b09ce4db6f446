import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import type { PinnedDocument } from '../core/change-set.ts';
import type { StacksDeps } from '../deps.ts';
import { describeApp } from '../present.ts';
import { seedErrors } from './check-plan.ts';
import type { DraftedDeploy, ResolvedDeploy } from './stages.ts';

// The stage *describe* turns a draft into the plan that a user reviews.
//
// - The plan has no commands, so a client cannot send it back to be run.
// - Its `seeds` tell the CLI which directories to upload before it deploys.

/** Returns the plan of a drafted deploy. */
export function describeDeploy(deps: StacksDeps, resolved: ResolvedDeploy, drafted: DraftedDeploy): StackPlan {
  const { stack, document, facts, isFromDocument } = resolved;
  const { draft, seeds, review } = drafted;
  const apps = drafted.apps.flatMap(({ name, change }) => {
    const app = describeApp(deps, change === 'remove' ? draft.before : draft.view, stack, name);
    return app === undefined ? [] : { ...app, change };
  });
  // A directory without a listing is one that neither the agent nor the client can read. The sender of a document uploads its own.
  const unreadable = isFromDocument ? [] : seeds.filter((name) => !hasListing(document, name));
  return {
    ...facts,
    apps,
    seeds,
    notices: [...resolved.notices, ...draft.notices, ...seedErrors(document, unreadable)],
    ...review,
  };
}

function hasListing({ volumes = [] }: PinnedDocument, volume: string): boolean {
  return volumes.some(({ name, source }) => name === volume && source?.listing !== undefined);
}
