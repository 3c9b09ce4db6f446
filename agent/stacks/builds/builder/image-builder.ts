import type { ResolvedRecipe } from '../../../../protocol/detect/detect-recipe.ts';
import type { AllowList } from '../../../../protocol/foundation/egress.ts';
import type { BuildLimits } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { PushTarget } from '../../../images/registry/engine-pushes.ts';

/** What a build consists of, apart from its access to the registry. */
export interface BuildInput {
  /** Builds share cached steps and cache mounts only within a scope. */
  readonly cacheScope: string;
  readonly recipe: ResolvedRecipe;
  /** An uncompressed tar of the recipe's context directory. It includes the Dockerfile, unless that is inline. */
  readonly context: AsyncIterable<Uint8Array>;
  /** The git commit, which becomes a variable of the image. */
  readonly commit?: string;
  readonly noCache?: boolean | undefined;
  /** Called if a base image has `ONBUILD` triggers. */
  readonly onBaseTrigger?: () => void;
  /** The values of the recipe's secrets, by name. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** The caller enforces the timeout, through `signal`. */
  readonly limits: Omit<BuildLimits, 'timeoutMs'>;
  /** Whether the build may use the features that need the grant `unconfined-builds`. */
  readonly isUnconfined: boolean;
  /** Returns the destinations that the steps are limited to at the moment, if they are. */
  readonly allowList: () => AllowList | undefined;
  /** Receives the log in whole lines, with secrets masked. The caller limits its size. */
  readonly onLog: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface BuildRequest extends BuildInput {
  readonly target: PushTarget;
  readonly labels: Readonly<Record<string, string>>;
  /** Docker's name for an image whose inline cache may be used. */
  readonly cacheFrom: string | undefined;
  /** Resolves an image with the build's rights, makes it available to Docker, and returns Docker's name for it. */
  readonly pinImage: (image: string) => Promise<string>;
  /** Like `pinImage`, but ignores the team's repositories and upstream settings, which could replace the image. */
  readonly pinFrontend: (image: string) => Promise<string>;
}

/** Builds images on this host. Use it through `buildImage`. */
export interface ImageBuilder {
  /**
   * Builds an image and pushes it to the target. Several builds can run at once.
   *
   * @throws ShoalError that says why the build failed, or the signal's reason
   */
  build(request: BuildRequest): Promise<void>;
}
