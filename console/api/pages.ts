import type { ApiItem, ApiRequest, ListRoute, UntypedRequest } from '../../protocol/api-client.ts';
import { merge } from '../store/reuse.ts';
import { call, send } from './client.ts';

/** A list with more pages than this is truncated. */
const PAGES_MAX = 40;

/** A list route that can return only the changes since a revision. */
export type DeltaRoute = 'listHosts' | 'listContainers';

/** A list, and the revision to request the next changes from. */
export interface ListSnapshot<T> {
  readonly items: readonly T[];
  readonly revision: string;
}

/** Brings a list up to date by requesting only its changes. The whole list is loaded at first, and if the revision is too old. */
export async function syncList<N extends DeltaRoute>(
  name: N,
  before: ListSnapshot<ApiItem<N>> | undefined,
  signal: AbortSignal,
): Promise<ListSnapshot<ApiItem<N>>> {
  const delta = await call<DeltaRoute>(name, { query: { since: before?.revision ?? '0' }, signal });
  const { items, revision = '0', removed = [], stale = false } = delta;
  // The revision is from before the pages are loaded, so a change in between is delivered twice, which is harmless.
  if (stale || before === undefined) return { items: await listAll<DeltaRoute>(name, {}, signal), revision };
  if (items.length + removed.length === 0) return { items: before.items, revision };
  return { items: merge<ApiItem<N>>(before.items, items, new Set(removed), ({ id }) => id), revision };
}

/** Loads all pages of a list. If the query has a `limit`, only the first page is loaded. */
export async function listAll<N extends ListRoute>(
  name: N,
  request: ApiRequest<N>,
  signal: AbortSignal,
): Promise<readonly ApiItem<N>[]> {
  const { params, query = {} }: UntypedRequest = request;
  const items: ApiItem<N>[] = [];
  let cursor: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const response = await send(name, { params, query: { ...query, cursor }, signal });
    const page: { readonly items: readonly ApiItem<N>[]; readonly nextCursor?: string } = await response.json();
    items.push(...page.items);
    cursor = page.nextCursor;
    if (cursor === undefined || 'limit' in query) break;
  }
  return items;
}
