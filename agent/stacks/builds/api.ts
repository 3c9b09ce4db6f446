import type { Build, BuildLog, BuildRecord } from '../../../protocol/schemas/stacks/build.ts';
import type { BuildSecret } from '../../../protocol/schemas/stacks/build-context.ts';
import type { BuildDefinition } from '../../../protocol/schemas/stacks/build-definition.ts';
import type { DetectBuildRequest, Detection } from '../../../protocol/schemas/stacks/build-detection.ts';
import type { CatalogApi, Revisioned } from '../../foundation/catalog/api.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { GitRef } from './source/git.ts';
import type { UploadedContexts } from './source/uploaded-contexts.ts';

/** What routes use of the builds module. */
export interface BuildsApi {
  readonly buildContexts: Pick<UploadedContexts, 'add' | 'redeem'>;
  readonly builds: {
    /** Lists the definitions of one stack, or of all stacks. */
    definitions(stack?: string): readonly Revisioned<BuildDefinition>[];
    /** Lists the active and kept builds of one stack, or of all stacks. */
    list(stack?: string): readonly Build[];
    /** Encrypts the secrets of a request, for its command. @throws ShoalError */
    secretSources(stack: string, secrets?: readonly BuildSecret[]): Pick<BuildRecord, 'secretSources'>;
    /** Looks up the commit of a branch or tag in the repository. @throws ShoalError not-found, or the error of git */
    resolveRef(
      definition: BuildDefinition,
      name: string | undefined,
      signal: AbortSignal,
    ): Promise<GitRef & Pick<Build, 'isTrial'>>;
    /** Returns the Dockerfile that a build of a repository would generate. @throws ShoalError */
    detect(stack: string, request: DetectBuildRequest, actor: Actor, signal: AbortSignal): Promise<Detection>;
    /** Reads a log. With a cursor, it waits a few seconds for new output. */
    log(build: Build, after: string | undefined, signal: AbortSignal): Promise<BuildLog>;
  };
}

export type BuildsPlatform = BuildsApi & CatalogApi;
