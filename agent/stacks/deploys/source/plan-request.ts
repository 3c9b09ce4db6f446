import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import type { StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackApp, StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { SeedItem } from '../../../../protocol/seed-archive.ts';
import type { PinnedApp, StoredSource } from '../core/change-set.ts';
import type { BuiltPin, ImagePin } from '../core/image-pins.ts';
import type { Risk } from '../core/review/risk.ts';

/** Returns the content of a mounted directory, outermost entries first, or undefined if the request does not have it. */
export type DirectoryReader = (path: string) => AsyncIterable<SeedItem> | Iterable<SeedItem> | undefined;

/** A request, with what only the agent itself can give. */
export interface PlanRequest extends StackRequest {
  /** Replaces the stack's files. Its root is `/project`. */
  readonly tree?: ProjectFiles;
  /** The git commit of `tree`. */
  readonly commit?: string;
  /** The URL of the repository of `tree`. */
  readonly repository?: string;
  /** Reads the directories of `tree`, by their path from its root. */
  readonly itemsOf?: DirectoryReader;
  /** The new image of a build definition. */
  readonly built?: BuiltPin;
  /** Plans as if the missing images were built. Such a plan cannot be deployed. */
  readonly skipsBuilds?: boolean;
}

/** A request whose files have been loaded. */
export interface LoadedRequest {
  /** Absent if the files have errors. */
  readonly document?: StackDocument | undefined;
  readonly notices: readonly StackNotice[];
  readonly source: StoredSource;
  readonly risks?: readonly Risk[] | undefined;
  /** The saved settings that `source` includes. Empty if there are none, and absent if they do not apply, as in a rollback. */
  readonly settingsId?: string | undefined;
  /** The first one that fits a container applies. */
  readonly pins?: readonly ImagePin[];
  /** Gives an app images that are resolved already, so that none is looked up. */
  readonly withImages?: (app: StackApp) => PinnedApp;
  /** The repositories of the images that have not been built. */
  readonly unbuilt?: readonly string[];
  /** Reads directories by the path that the document has for them. */
  readonly readDirectory?: DirectoryReader;
  readonly facts?: Pick<
    StackPlan,
    'builds' | 'unsetVariables' | 'promotion' | 'deploy' | 'suggestedRoute' | 'sourceChanges' | 'rolledBackDeploy'
  >;
}
