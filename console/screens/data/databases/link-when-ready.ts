import { type ReadonlySignal, signal } from '@preact/signals';
import type { LinkRequest, LinkResult } from '../../../../protocol/schemas/data/database-link.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { type ResourceState, refresh } from '../../../store/resource.ts';
import { type DatabaseId, paramsOf } from './display.tsx';

const RETRY_MS = 2_000;
const ATTEMPTS_MAX = 60;
/** Longer than the agent waits. */
const TIMEOUT_MS = 31 * 60_000;

/** The result of a link. It has neither a value nor a problem while the database starts. */
export type Linking = ReadonlySignal<ResourceState<LinkResult>>;

/**
 * Asks the agent to link a new database once it has started. The agent does so even if this tab is closed by then.
 * An earlier link would restart the apps without a database, and would block their containers if the database failed.
 */
export function linkWhenReady(database: DatabaseId, link: LinkRequest): Linking {
  const result = signal<ResourceState<LinkResult>>({ value: undefined, problem: undefined });
  const request = { params: paramsOf(database), body: { ...link, wait: true }, timeoutMs: TIMEOUT_MS };
  async function attempt(number: number): Promise<void> {
    try {
      result.value = { value: await call('linkDatabase', request), problem: undefined };
      refresh('listDatabaseLinks');
    } catch (error) {
      const problem = problemOf(error);
      // A restarted agent has forgotten the request. Repeating it changes nothing otherwise.
      if (problem.retryable && number < ATTEMPTS_MAX) setTimeout(attempt, RETRY_MS, number + 1);
      else result.value = { value: undefined, problem };
    }
  }
  void attempt(1);
  return result;
}
