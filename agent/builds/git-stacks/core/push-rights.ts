import { ownerOf } from '../../../access/core/access.ts';
import type { Actor } from '../../../catalog/core/permission.ts';
import type { CatalogView } from '../../../catalog/core/verdict.ts';
import { pushActorId } from '../../../stacks/core/stack-actor.ts';
import type { GitStackRecord } from '../../../stacks/git-records.ts';
import { buildActor } from '../../core/rights.ts';

/** Returns the actor of a stack's pushes, whoever has connected it. Without a team, `needsOf` limits what it may do. */
export const pushActor = (view: CatalogView, stack: Pick<GitStackRecord, 'group' | 'team'>): Actor =>
  buildActor(view, stack, pushActorId(ownerOf(view, 'group', stack.group)));
