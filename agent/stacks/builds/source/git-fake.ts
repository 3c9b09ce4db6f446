import { hash } from 'node:crypto';
import { memoryFile, type TreeEntry } from '../../../../protocol/build-context/file-tree.ts';
import { packContext } from '../../../../protocol/build-context/pack-context.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { parseGitUrl } from '../core/git-url.ts';
import type { Checkout, Commit, CommitRequest, Git, GitLogin, GitRef, GitRemote } from './git.ts';
import { IndexedTree } from './indexed-tree.ts';

/** Content, or content with the git mode of an executable, a symlink or a submodule. A submodule has no files. */
type File = string | { readonly mode: '100755' | '120000' | '160000'; readonly content: string };
/** Null deletes a file. */
type Files = Readonly<Record<string, File | null>>;

function entryOf(file: File): TreeEntry {
  const { mode, content } = typeof file === 'string' ? { mode: '100644', content: file } : file;
  return {
    ...memoryFile(content),
    id: hash('sha1', `blob ${Buffer.byteLength(content)}\0${content}`),
    type: mode === '120000' ? 'symlink' : 'file',
    mode: mode === '100755' ? 0o755 : 0o644,
  };
}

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
  defaultBranch = 'main';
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
    return refs
      .filter(({ ref }) => /^refs\/(heads|tags)\//.test(ref))
      .sort((a, b) => a.ref.localeCompare(b.ref, 'en', { numeric: true }));
  }

  async findRef(remote: GitRemote, name: string, signal: AbortSignal): Promise<GitRef | undefined> {
    const { refs, defaultBranch } = this.#open(remote, signal);
    const ref = name === 'HEAD' ? `refs/heads/${defaultBranch}` : name;
    const commit = refs.get(ref);
    return commit === undefined ? undefined : { ref, commit };
  }

  async readCommit<T>(
    remote: GitRemote,
    request: CommitRequest,
    signal: AbortSignal,
    task: (commit: Commit) => Promise<T>,
  ): Promise<T> {
    await using checkout = await this.checkout(remote, request, signal);
    return await task(checkout);
  }

  async checkout(remote: GitRemote, request: CommitRequest, signal: AbortSignal): Promise<Checkout> {
    const { refs, commits } = this.#open(remote, signal);
    const found = commits.get(request.commit);
    if (found === undefined) throw new ShoalError('not-found', msg('build-source.commit-gone', { url: remote.url }));
    const { files, history, subject, committedAt } = found;
    const submodules = Object.entries(files).flatMap(([path, file]) =>
      typeof file === 'object' && file?.mode === '160000' ? path : [],
    );
    const tree = new IndexedTree(new Date(committedAt));
    for (const [path, file] of Object.entries(files))
      if (file !== null && !submodules.includes(path)) tree.add(path, entryOf(file));
    const names = [request.ref, ...history.flatMap((id) => [...refs.keys()].filter((ref) => refs.get(ref) === id))];
    this.openCheckouts += 1;
    return {
      commit: request.commit,
      subject,
      author: 'Test',
      committedAt,
      nearestTag: names.find((ref) => ref.startsWith('refs/tags/'))?.slice('refs/tags/'.length),
      tree,
      skippedSubmodules: request.submodules ? [] : submodules,
      archive: packContext,
      [Symbol.asyncDispose]: async () => {
        this.openCheckouts -= 1;
      },
    };
  }

  async findTips(remote: GitRemote, wanted: readonly string[], signal: AbortSignal): Promise<string[]> {
    const { commits } = this.#open(remote, signal);
    const ancestors = new Set(wanted.flatMap((commit) => commits.get(commit)?.history.slice(1) ?? []));
    return wanted.filter((commit) => commits.has(commit) && !ancestors.has(commit));
  }

  #open({ url, login }: GitRemote, signal: AbortSignal): FakeRepository {
    signal.throwIfAborted();
    parseGitUrl(url);
    const repository = this.#repositories.get(url);
    if (!repository?.accepts(login)) throw new ShoalError('invalid-request', msg('build-source.denied', { url }));
    return repository;
  }
}
