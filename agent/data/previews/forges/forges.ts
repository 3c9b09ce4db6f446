import { type ErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import type { AllowList } from '../../../../protocol/foundation/egress.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { ForgeType } from '../../../../protocol/schemas/data/preview.ts';
import type { CommitStatus, PullRequest } from '../core/pull-request.ts';

/** A repository on a forge, and on whose behalf its API is called. */
export interface ForgeAccess {
  readonly gitUrl: string;
  /** The forge's web address, if it is not the server of `gitUrl`. */
  readonly url?: string | undefined;
  readonly token?: string | undefined;
  readonly team?: string | undefined;
  readonly allowList?: AllowList | undefined;
}

export interface ForgeRepository extends ForgeAccess {
  readonly type: ForgeType;
}

/** A request that a forge has refused or not answered. Its message contains neither the token nor the response. */
export class ForgeError extends ShoalError {
  /** How long the forge wants no requests. */
  readonly retryAfterMs: number;

  constructor(code: ErrorCode, message: Message, retryAfterMs = 0) {
    super(code, message);
    this.retryAfterMs = retryAfterMs;
  }
}

/**
 * The APIs of GitHub, GitLab and Gitea. Every method throws a ShoalError: git-unavailable or rate-limited if it may succeed later,
 * forbidden if the token is refused, and otherwise not-found or invalid-request.
 */
export interface Forges {
  /** Finds out which program serves a repository. */
  detect(access: ForgeAccess, signal: AbortSignal): Promise<ForgeType>;
  /** Lists the open pull requests into a branch, last updated first. A very long list is partial. */
  listPullRequests(
    repository: ForgeRepository,
    branch: string,
    signal: AbortSignal,
  ): Promise<{ items: PullRequest[]; isPartial: boolean }>;
  /** Returns undefined if it was deleted. */
  getPullRequest(repository: ForgeRepository, number: number, signal: AbortSignal): Promise<PullRequest | undefined>;
  setStatus(repository: ForgeRepository, status: CommitStatus, signal: AbortSignal): Promise<void>;
  /** Subscribes a URL to pushes and pull requests, in place of an earlier webhook with that URL. */
  addWebhook(repository: ForgeRepository, webhook: ForgeWebhook, signal: AbortSignal): Promise<void>;
}

export interface ForgeWebhook {
  readonly url: string;
  readonly secret: string;
}
