import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { StackInventory } from '../../../protocol/schemas/stack.ts';
import type { StackDocument, StackService } from '../../../protocol/schemas/stack-document.ts';

export type Deploy = CommandOf<'app.deploy'>;
type PinnedImages = Pick<Deploy, 'resolvedImage' | 'platforms' | 'extraImages' | 'extraPlatforms'>;

/** A document whose images are resolved to digests. */
export type PinnedDocument = Omit<StackDocument, 'services'> & { readonly services: readonly PinnedService[] };
export type PinnedService = StackService & {
  readonly images: PinnedImages;
  /** Present if the spec has the image of a build in place of this one. */
  readonly imageInFile?: string;
};

/** The alternatives for one route, best first. A later one is used if another stack has taken the address since the plan. */
export type RouteChoices = readonly CommandOf<'route.put'>[];

export interface ServiceChanges {
  readonly name: string;
  /** The deploy command without its spec, which is in the document. */
  readonly deploy: Omit<Deploy, 'spec'>;
  /** The active runs of a job that changes. They are stopped first, because a server would never end. */
  readonly replacedRuns: readonly string[];
  readonly routes: readonly RouteChoices[];
  readonly undo: readonly Command[];
}

type Objects = Pick<StackInventory, 'services' | 'networks' | 'secrets'>;

/** Everything that a deploy does, and how to undo it. Any steward can perform it without planning again. */
export interface ChangeSet {
  readonly document: PinnedDocument;
  /** Runs in order, before any service is deployed. */
  readonly setup: readonly Command[];
  readonly services: readonly ServiceChanges[];
  readonly rollsBack: boolean;
  /** Run before and after the services are reverted. */
  readonly undoFirst: readonly Command[];
  readonly undoLast: readonly Command[];
  /** What the stack consisted of before. */
  readonly before: Objects;
}
