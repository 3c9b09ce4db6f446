import { hash } from 'node:crypto';
import { memoryFile } from '../../../protocol/build-context/file-tree.ts';
import { packContext } from '../../../protocol/build-context/pack-context.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { parseGitUrl } from '../core/git-url.ts';
import type { Checkout, CheckoutRequest, Git, GitLogin, GitRef, GitRemote } from './git.ts';
import { IndexedTree } from './indexed-tree.ts';

type Files = Readonly<Record<string, string>>;

interface FakeCommit {
  /** This commit and its ancestors, newest first. */
  readonly history: readonly string[];
  readonly files: Files;
  readonly subject: string;
  readonly committedAt: string;
}

/** A git repository in memory. */
export class FakeRepository {
  /** Commits by full ref name. Change it to delete a branch or to force-push. */
  readonly refs = new Map<string, string>();
  readonly commits = new Map<string, FakeCommit>();
  /** Replace it to make the repository private. */
  accepts: (login: GitLogin | undefined) => boolean = () => true;

  /** Adds or changes files, and returns the new commit. A new branch starts from `main`. */
  commit(files: Files = {}, { branch = 'main', subject = 'Change files' } = {}): string {
    const ref = `refs/heads/${branch}`;
    const parent = this.commits.get(this.refs.get(ref) ?? this.refs.get('refs/heads/main') ?? '');
    const id = hash('sha1', JSON.stringify([this.commits.size, files]));
    const committedAt = new Date(Date.UTC(2026, 0, 1, 0, this.commits.size)).toISOString();
    this.commits.set(id, {
      history: [id, ...(parent?.history ?? [])],
      files: { ...parent?.files, ...files },
      subject,
      committedAt,
    });
    this.refs.set(ref, id);
    return id;
  }

  tag(name: string, commit: string): void {
    this.refs.set(`refs/tags/${name}`, commit);
  }
}

/** The forges of a simulation. All hosts share one instance. */
export class FakeGit implements Git {
  readonly #repositories = new Map<string, FakeRepository>();
  /** The number of checkouts that have not been disposed of. */
  openCheckouts = 0;

  /** Returns the repository at a URL, and creates it if needed. */
  repository(url: string): FakeRepository {
    const repository = this.#repositories.get(url) ?? new FakeRepository();
    this.#repositories.set(url, repository);
    return repository;
  }

  async listRefs(remote: GitRemote, signal: AbortSignal): Promise<GitRef[]> {
    const refs = [...this.#open(remote, signal).refs].map(([ref, commit]) => ({ ref, commit }));
    return refs.sort((a, b) => a.ref.localeCompare(b.ref, 'en', { numeric: true }));
  }

  async checkout(remote: GitRemote, request: CheckoutRequest, signal: AbortSignal): Promise<Checkout> {
    const { refs, commits } = this.#open(remote, signal);
    const found = commits.get(request.commit);
    if (found === undefined) throw new ShoalError('not-found', msg('build-source.commit-gone', { url: remote.url }));
    const { files, history, subject, committedAt } = found;
    const tree = new IndexedTree(new Date(committedAt));
    for (const [path, content] of Object.entries(files)) tree.add(path, memoryFile(content));
    const entries = await tree.select(request);
    const names = [request.ref, ...history.flatMap((id) => [...refs.keys()].filter((ref) => refs.get(ref) === id))];
    this.openCheckouts += 1;
    return {
      commit: request.commit,
      subject,
      committedAt,
      nearestTag: names.find((ref) => ref.startsWith('refs/tags/'))?.slice('refs/tags/'.length),
      archive: () => packContext(entries),
      [Symbol.asyncDispose]: async () => {
        this.openCheckouts -= 1;
      },
    };
  }

  async isAncestor(remote: GitRemote, ancestor: string, descendant: string, signal: AbortSignal): Promise<boolean> {
    return this.#open(remote, signal).commits.get(descendant)?.history.includes(ancestor) ?? false;
  }

  #open({ url, login }: GitRemote, signal: AbortSignal): FakeRepository {
    signal.throwIfAborted();
    parseGitUrl(url);
    const repository = this.#repositories.get(url);
    if (!repository?.accepts(login)) throw new ShoalError('invalid-request', msg('build-source.denied', { url }));
    return repository;
  }
}
