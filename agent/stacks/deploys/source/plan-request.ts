import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackApp, StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { SeedItem } from '../../../../protocol/storage/seed-archive.ts';
import type { UsedPorts } from '../../../traffic/ingress/core/route-decisions.ts';
import type { PinnedApp, PinnedDocument, StoredSource } from '../core/change-set.ts';
import type { Draft } from '../core/draft.ts';
import type { BuiltPin, ImagePin } from '../core/image-pins.ts';
import type { Risk } from '../core/review/risk.ts';

/** Returns the content of a mounted directory, outermost entries first, or undefined if the request does not have it. */
export type DirectoryReader = (path: string) => AsyncIterable<SeedItem> | Iterable<SeedItem> | undefined;

/** What differs in the plan of a stack that replaces containers outside Shoal. */
export interface Takeover {
  /** The host of all apps, as it will be without those containers. */
  readonly host: Host;
  /** The directories of that host that become volumes. */
  readonly directories: readonly string[];
  /** The images that they run. */
  readonly pins: readonly ImagePin[];
  /** The images that have yet to be pushed. Such a plan cannot be deployed. */
  readonly missingImages: readonly string[];
  /** Leaves out the ports that those containers free. */
  usedPorts(used: UsedPorts): UsedPorts;
  /** Adds what the stack takes over to a draft, and returns the commands that the deploy must send first. */
  prepare(draft: Draft, document: PinnedDocument): Command[];
}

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
  readonly takeover?: Takeover;
}

/** What the stage *load* has read from a request. */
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
  readonly takeover?: Takeover | undefined;
  readonly facts?: Pick<
    StackPlan,
    'builds' | 'unsetVariables' | 'promotion' | 'deploy' | 'suggestedRoute' | 'sourceChanges' | 'rolledBackDeploy'
  >;
}
