import type { AllowList } from '../../../protocol/egress.ts';
import type { BuildRecipe } from '../../../protocol/schemas/build-definition.ts';

/** A decrypted login. `privateKey` is in a format that OpenSSH reads, without a passphrase. */
export type GitLogin =
  | { readonly type: 'token'; readonly token: string; readonly username?: string | undefined }
  | { readonly type: 'deploy-key'; readonly privateKey: string };

export interface GitRemote {
  /** The team that chose the URL, unless a mesh admin did. Teams take turns when queries have to wait. */
  readonly team?: string | undefined;
  readonly url: string;
  readonly login?: GitLogin | undefined;
  /** The allow-list of the group's team. It also applies to submodules. */
  readonly allowList?: AllowList | undefined;
}

export interface GitRef {
  /** A full name, such as `refs/heads/main`. */
  readonly ref: string;
  /** For an annotated tag, the commit that it points to. */
  readonly commit: string;
}

export interface CheckoutRequest extends GitRef {
  /** Selects the context directory and the Dockerfile. */
  readonly recipe: BuildRecipe;
  readonly submodules?: boolean | undefined;
  /** Limits the download, and the size of the context. */
  readonly maxBytes: number;
}

/** A fetched commit. Disposing of it deletes its files. */
export interface Checkout extends AsyncDisposable {
  readonly commit: string;
  /** The first line of the commit message, at most 256 characters. */
  readonly subject: string;
  readonly committedAt: string;
  /** The tag that was requested, or else the nearest tag in the commit's history. */
  readonly nearestTag: string | undefined;
  /**
   * Streams the context directory as a tar archive, without the files that `.dockerignore` excludes. The recipe's Dockerfile is always
   * included as a regular file. It may be called again.
   */
  archive(): AsyncIterable<Uint8Array>;
}

/** Reads untrusted git repositories. Every method throws a ShoalError that can be shown to the user, or the signal's reason. */
export interface Git {
  /** Lists branches and tags in version order, so that `v10` follows `v9`. */
  listRefs(remote: GitRemote, signal: AbortSignal): Promise<GitRef[]>;
  checkout(remote: GitRemote, request: CheckoutRequest, signal: AbortSignal): Promise<Checkout>;
  /** Whether `ancestor` is `descendant` or in its history. It is false if the repository no longer has `descendant`. */
  isAncestor(remote: GitRemote, ancestor: string, descendant: string, signal: AbortSignal): Promise<boolean>;
}
