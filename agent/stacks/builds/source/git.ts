import type { FileTree } from '../../../../protocol/build-context/file-tree.ts';
import type { ContextEntries } from '../../../../protocol/build-context/pack-context.ts';
import type { AllowList } from '../../../../protocol/foundation/egress.ts';

/** A decrypted login. `privateKey` is in a format that OpenSSH reads, without a passphrase. */
export type GitLogin =
  | { readonly type: 'token'; readonly token: string; readonly username?: string | undefined }
  | { readonly type: 'deploy-key'; readonly privateKey: string };

export interface GitRemote {
  /** The team that chose the URL, unless a mesh admin did. Teams take turns when queries have to wait. */
  readonly team?: string | undefined;
  readonly url: string;
  readonly login?: GitLogin | undefined;
  /** The allow-list of the stack's team. It also applies to submodules. */
  readonly allowList?: AllowList | undefined;
}

export interface GitRef {
  /** A full name, such as `refs/heads/main`. */
  readonly ref: string;
  /** For an annotated tag, the commit that it points to. */
  readonly commit: string;
}

export interface CommitRequest extends GitRef {
  readonly submodules?: boolean | undefined;
}

export interface CheckoutRequest extends CommitRequest {
  /** Limits the download. */
  readonly maxBytes: number;
}

export interface Commit {
  readonly commit: string;
  /** The first line of the commit message, at most 256 characters. */
  readonly subject: string;
  /** The name of the commit's author, at most 256 characters. */
  readonly author: string;
  readonly committedAt: string;
  readonly tree: FileTree;
  /** The paths of the first submodules that were not requested. They are empty directories. */
  readonly skippedSubmodules: readonly string[];
}

/** A fetched commit. Disposing of it deletes its files. */
export interface Checkout extends Commit, AsyncDisposable {
  /** The tag that was requested, or else the nearest tag in the commit's history. */
  readonly nearestTag: string | undefined;
  /** Streams entries of the tree as a tar archive. */
  archive(entries: ContextEntries): AsyncIterable<Uint8Array>;
}

/** Reads untrusted git repositories. Every method throws a ShoalError that can be shown to the user, or the signal's reason. */
export interface Git {
  /** Lists branches and tags in version order, so that `v10` follows `v9`. */
  listRefs(remote: GitRemote, signal: AbortSignal): Promise<GitRef[]>;
  /** Looks up a full name, such as `refs/pull/7/head`. For `HEAD`, it returns the default branch. */
  findRef(remote: GitRemote, ref: string, signal: AbortSignal): Promise<GitRef | undefined>;
  /** Fetches a commit without its history. Its files can be read until `task` ends, for at most two minutes. */
  readCommit<T>(
    remote: GitRemote,
    request: CommitRequest,
    signal: AbortSignal,
    task: (commit: Commit) => Promise<T>,
  ): Promise<T>;
  /** Fetches a commit for a build, whose own limits apply. */
  checkout(remote: GitRemote, request: CheckoutRequest, signal: AbortSignal): Promise<Checkout>;
  /** Returns those of some commits that are not in the history of another. A commit that no branch or tag contains is left out. */
  findTips(remote: GitRemote, commits: readonly string[], signal: AbortSignal): Promise<string[]>;
}
