import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { NewImages, PinnedDocument } from '../core/change-set.ts';
import type { Draft } from '../core/draft.ts';
import type { DraftedStack } from '../core/draft-stack.ts';
import type { StackRun } from '../core/operation-types.ts';
import type { CopyInput } from '../core/plan-apps.ts';
import type { LoadedRequest, PlanRequest } from '../source/plan-request.ts';

// The input of `planDeploy` and the result of each of its stages, in their order.

export type DeployCommand = CommandOf<'stack.deploy'>;

export interface DeployOptions extends StackRequest, CopyInput, Pick<DeployCommand, 'cause' | 'rollbackTo'> {
  /** Whether the document has run before. That is also so in a reset of overrides, a fork and a restore. */
  readonly isRollback?: boolean;
  /** Whether such a document has other images this time, so that their release commands run. */
  readonly hasNewImages?: boolean;
}

/** What to deploy: the files or the document of a request, an earlier deploy, the one that has just failed, or the current one with new images. */
export type DeployOrigin =
  | { readonly kind: 'request'; readonly request: PlanRequest }
  | { readonly kind: 'rollback'; readonly to: number | undefined; readonly options?: DeployOptions | undefined }
  | { readonly kind: 'retry'; readonly operation: StackRun }
  | { readonly kind: 'update'; readonly images: NewImages; readonly options?: DeployOptions };

/** The state of a stack before its source was read. */
export interface StackState {
  readonly stack: string;
  /** Its latest operation. The steward refuses the command if another one has started since, so that none is overwritten. */
  readonly basedOn: DeployCommand['basedOn'];
  /** Whether that operation was still running. */
  readonly isBusy: boolean;
}

/** The result of the stage *load*. Its document names images by their tags, and is absent if the files have errors. */
export interface LoadedDeploy extends LoadedRequest, StackState {
  readonly isResolved?: false;
  readonly options: DeployOptions;
  /** Whether the client has sent a document instead of Compose files. */
  readonly isFromDocument?: boolean;
}

/** The result of the stage *resolve*. Its document has the digests of its images, and its routes have no plain passwords. */
export interface ResolvedDeploy extends Omit<LoadedDeploy, 'isResolved' | 'document'> {
  readonly isResolved: true;
  readonly document: PinnedDocument;
}

/** A deploy whose errors have left it without a document. */
export interface InvalidDeploy extends Pick<LoadedDeploy, 'notices' | 'facts'> {
  readonly isResolved: false;
}

/** The result of the stage *draft*. It must not run if one of `draft.notices` is an error. */
export interface DraftedDeploy extends DraftedStack {
  readonly draft: Draft;
}

/** The last two stages. A dry run needs only the first, and a deploy that asks no user needs only the second. */
export interface PlannedDeploy {
  /** Returns the plan that a user reviews. Problems of the stack are among its notices. */
  describe(): Promise<StackPlan>;
  /**
   * Returns the command that starts the deploy.
   *
   * @param confirmed the IDs of the risks that are accepted besides the `acceptedRisks` of the request
   * @throws ShoalError if the plan has errors, or a risk or a need that was not accepted
   */
  command(confirmed?: readonly string[]): Promise<DeployCommand>;
}
