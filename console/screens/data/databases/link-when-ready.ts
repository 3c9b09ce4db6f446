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
export async function linkOnceRunning(database: DatabaseId, link: LinkRequest): Promise<LinkResult> {
  const request = { params: paramsOf(database), body: { ...link, wait: true }, timeoutMs: TIMEOUT_MS };
  for (let attempt = 1; ; attempt++) {
    try {
      const result = await call('linkDatabase', request);
      refresh('listDatabaseLinks');
      return result;
    } catch (error) {
      // A restarted agent has forgotten the request. Repeating it changes nothing otherwise.
      if (!problemOf(error).retryable || attempt === ATTEMPTS_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

/** Like {@link linkOnceRunning}, for a screen that opens meanwhile. */
export function linkWhenReady(database: DatabaseId, link: LinkRequest): Linking {
  const result = signal<ResourceState<LinkResult>>({ value: undefined, problem: undefined });
  linkOnceRunning(database, link).then(
    (value) => {
      result.value = { value, problem: undefined };
    },
    (error: unknown) => {
      result.value = { value: undefined, problem: problemOf(error) };
    },
  );
  return result;
}
