import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { resolveDestination } from '../../../foundation/access/destination.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { parseGitUrl } from '../core/git-url.ts';
import { checkOut, fetchCommit, fetchTips, HISTORY } from './fetch-commit.ts';
import type { Checkout, CheckoutRequest, Commit, CommitRequest, Git, GitRef, GitRemote } from './git.ts';
import { type ConnectionOptions, connect } from './git-connection.ts';
import { GitWorkspace } from './git-workspace.ts';
import type { Origin } from './origin.ts';

const LIST_TIMEOUT_MS = 30_000;
const HISTORY_TIMEOUT_MS = 120_000;
const HISTORY_BYTES_MAX = 1_024 ** 3;
const QUERIES_MAX = 8;
/** Keeps a forge that is down from delaying the others. */
const QUERIES_PER_FORGE_MAX = 3;
const QUERIES_WAITING_MAX = 256;
const LISTED_REF = /^([0-9a-f]{40}|[0-9a-f]{64})\t(refs\/(?!.{0,250}\.\.)[^\p{Cc} ~^:?*[\\]{1,250})(?:\^\{\})?$/gmu;

export interface GitProgramOptions extends Partial<Pick<ConnectionOptions, 'resolve' | 'proxies' | 'offlineHint'>> {
  /** Holds the SSH host keys of forges, and temporary repositories. */
  readonly directory: string;
  /** Replaces `resolve` for the repositories of teams. */
  readonly resolveForTeam?: ConnectionOptions['resolve'];
}

/** Implements the git port with the host's `git` program. */
export class GitProgram implements Git {
  readonly #options: Omit<ConnectionOptions, 'directory'> & Pick<GitProgramOptions, 'resolveForTeam'>;
  readonly #workDirectory: string;
  /** Resolves when the repositories of an earlier process are deleted. */
  readonly #cleaned: Promise<void>;
  /** Checkouts need no limit here, because each belongs to a build that the host has accepted. */
  readonly #queries = new Limiter(QUERIES_MAX, QUERIES_WAITING_MAX);
  readonly #forges = new Map<string, { readonly limiter: Limiter; users: number }>();

  constructor({ directory, ...options }: GitProgramOptions) {
    this.#options = {
      resolve: resolveDestination,
      proxies: {},
      knownHostsFile: resolve(directory, 'known_hosts'),
      ...options,
    };
    this.#workDirectory = resolve(directory, 'work');
    this.#cleaned = rm(this.#workDirectory, { recursive: true, force: true }).catch(() => undefined);
  }

  listRefs(remote: GitRemote, signal: AbortSignal): Promise<GitRef[]> {
    return this.#query(remote, LIST_TIMEOUT_MS, signal, async ({ workspace, connection }) => {
      const listing = await workspace.run(
        HISTORY,
        ['ls-remote', '--heads', '--tags', '--sort=version:refname', 'origin'],
        connection,
      );
      return parseRefs(listing);
    });
  }

  findRef(remote: GitRemote, ref: string, signal: AbortSignal): Promise<GitRef | undefined> {
    return this.#query(remote, LIST_TIMEOUT_MS, signal, async ({ workspace, connection }) => {
      // Otherwise the server also sends the refs of all pull requests.
      const scope = ref.startsWith('refs/heads/') ? '--heads' : '--symref';
      const listing = await workspace.run(HISTORY, ['ls-remote', scope, '--', 'origin', ref, `${ref}^{}`], connection);
      if (ref !== 'HEAD') return parseRefs(listing).find((each) => each.ref === ref);
      const [, branch, commit] = /^ref: (refs\/heads\/\S+)\tHEAD\n(\w+)\tHEAD$/m.exec(listing) ?? [];
      return parseRefs(`${commit}\t${branch}`)[0];
    });
  }

  readCommit<T>(
    remote: GitRemote,
    request: CommitRequest,
    signal: AbortSignal,
    task: (commit: Commit) => Promise<T>,
  ): Promise<T> {
    assertCommit(request.commit);
    return this.#query(remote, HISTORY_TIMEOUT_MS, signal, async (origin) => task(await fetchCommit(origin, request)));
  }

  async checkout(remote: GitRemote, request: CheckoutRequest, signal: AbortSignal): Promise<Checkout> {
    assertCommit(request.commit);
    await using onFailure = new AsyncDisposableStack();
    const workspace = onFailure.use(await this.#createWorkspace(request.maxBytes, signal));
    const checkout = await checkOut(await this.#connect(workspace, remote), request);
    onFailure.move();
    return checkout;
  }

  findTips(remote: GitRemote, commits: readonly string[], signal: AbortSignal): Promise<string[]> {
    for (const commit of commits) assertCommit(commit);
    return this.#query(remote, HISTORY_TIMEOUT_MS, signal, (origin) => fetchTips(origin, commits));
  }

  #query<T>(
    remote: GitRemote,
    timeoutMs: number,
    signal: AbortSignal,
    task: (origin: Origin) => Promise<T>,
  ): Promise<T> {
    return this.#inTurn(remote, async () => {
      const deadline = deadlineAfter(timeoutMs);
      await using workspace = await this.#createWorkspace(HISTORY_BYTES_MAX, AbortSignal.any([signal, deadline]));
      try {
        return await task(await this.#connect(workspace, remote));
      } catch (error) {
        throw deadline.aborted ? new ShoalError('timeout', msg('build-source.timeout', { url: remote.url })) : error;
      }
    });
  }

  async #inTurn<T>({ url, team }: GitRemote, task: () => Promise<T>): Promise<T> {
    const { host } = parseGitUrl(url);
    const forge = this.#forges.get(host) ?? {
      limiter: new Limiter(QUERIES_PER_FORGE_MAX, QUERIES_WAITING_MAX),
      users: 0,
    };
    this.#forges.set(host, forge);
    forge.users += 1;
    try {
      return await forge.limiter.run(() => this.#queries.run(task, team), team);
    } finally {
      if (--forge.users === 0) this.#forges.delete(host);
    }
  }

  async #createWorkspace(maxBytes: number, signal: AbortSignal): Promise<GitWorkspace> {
    await this.#cleaned;
    await mkdir(this.#workDirectory, { recursive: true, mode: 0o700 });
    return GitWorkspace.open(await mkdtemp(join(this.#workDirectory, 'git-')), maxBytes, signal);
  }

  #connect(workspace: GitWorkspace, remote: GitRemote): Promise<Origin> {
    const options = { ...this.#options, directory: workspace.directory, allowList: remote.allowList };
    if (remote.team !== undefined && options.resolveForTeam) options.resolve = options.resolveForTeam;
    const open: Origin['open'] = async (url, login) => ({
      workspace,
      url,
      login,
      open,
      options,
      connection: await connect(url, login, options),
    });
    return open(parseGitUrl(remote.url), remote.login);
  }
}

function parseRefs(listing: string): GitRef[] {
  // The commit of an annotated tag is listed after the tag object, and replaces it.
  const commits = new Map(listing.matchAll(LISTED_REF).map(([, commit = '', ref = '']) => [ref, commit]));
  return [...commits].map(([ref, commit]) => ({ ref, commit }));
}

/** A commit id becomes an argument of git, so it must not look like an option. */
function assertCommit(commit: string): void {
  if (!/^[0-9a-f]{40,64}$/.test(commit)) throw new Error('expected a full commit id');
}
