import type { ForgeType } from '../../../protocol/schemas/data/preview.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { remoteOf } from '../../stacks/builds/git-remote.ts';
import type { GitStackRecord } from '../../stacks/deploys/git-records.ts';
import { secretVersionRecords } from '../../workloads/secrets/records.ts';
import { readForge } from './core/settings.ts';
import type { PreviewsDeps } from './deps.ts';
import { ForgeError, type ForgeRepository } from './forges/forges.ts';

/** Returns the name of the secret that holds a stack's API token. */
export function tokenSecretOf(view: CatalogView, stack: GitStackRecord): string | undefined {
  const { auth } = stack.settings;
  return readForge(view, stack).tokenSecret ?? (auth?.type === 'token' ? auth.secret : undefined);
}

interface Connection {
  readonly settings: string;
  type?: ForgeType;
  /** On the monotonic clock. */
  pausedUntilMs: number;
}

/** Remembers the type of each stack's forge, and how long its rate limit forbids requests. */
export class ForgeConnections {
  readonly #deps: PreviewsDeps;
  readonly #connections = new Map<string, Connection>();

  constructor(deps: PreviewsDeps) {
    this.#deps = deps;
  }

  /** Returns a text that changes with a stack's repository, forge settings or token. */
  settingsOf(stack: GitStackRecord): string {
    const { records } = this.#deps;
    const versions = records.list(secretVersionRecords.prefix(stack.stack, tokenSecretOf(records, stack) ?? ''));
    return canonicalJson([stack.settings.url, readForge(records, stack), versions.at(-1)?.key ?? '']);
  }

  pausedUntilMs(stack: GitStackRecord): number {
    return this.#connectionOf(stack).pausedUntilMs;
  }

  /** Runs requests to a stack's forge. @throws ShoalError */
  async use<T>(
    stack: GitStackRecord,
    signal: AbortSignal,
    work: (repository: ForgeRepository) => Promise<T>,
  ): Promise<T> {
    const { records, forges, clock } = this.#deps;
    const connection = this.#connectionOf(stack);
    const { type, url } = readForge(records, stack);
    const secret = tokenSecretOf(records, stack);
    const git = { url: stack.settings.url, ...(secret && { auth: { type: 'token', secret } as const }) };
    const { team, allowList, login } = await remoteOf(this.#deps, stack.stack, git, signal);
    const access = { gitUrl: git.url, url, team, allowList, token: login?.type === 'token' ? login.token : undefined };
    try {
      connection.type ??= type ?? (await forges.detect(access, signal));
      return await work({ ...access, type: connection.type });
    } catch (error) {
      if (error instanceof ForgeError && error.retryAfterMs > 0)
        connection.pausedUntilMs = clock.monotonicMs() + error.retryAfterMs;
      throw error;
    }
  }

  forget(stack: string): void {
    this.#connections.delete(stack);
  }

  #connectionOf(stack: GitStackRecord): Connection {
    const known = this.#connections.get(stack.stack);
    const settings = this.settingsOf(stack);
    const connection = known?.settings === settings ? known : { settings, pausedUntilMs: 0 };
    this.#connections.set(stack.stack, connection);
    return connection;
  }
}
