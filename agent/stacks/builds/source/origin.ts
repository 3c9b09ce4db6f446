import type { GitUrl } from '../core/git-url.ts';
import type { GitLogin } from './git.ts';
import type { ConnectionOptions, GitConnection } from './git-connection.ts';
import type { GitWorkspace } from './git-workspace.ts';

/** The repository that holds the files of a commit and of its submodules. */
export const FILES = 'files';

/** A repository, and the workspace to fetch it into. */
export interface Origin {
  readonly workspace: GitWorkspace;
  readonly url: GitUrl;
  readonly login: GitLogin | undefined;
  readonly connection: GitConnection;
  readonly options: ConnectionOptions;
  /** Connects to another repository, from the same workspace. */
  open(url: GitUrl, login: GitLogin | undefined): Promise<Origin>;
}
