import type { ApiBody, ApiRequest } from '../../protocol/api-client.ts';
import { isSame } from '../format/same.ts';
import { send } from './client.ts';
import { editConflict, problemOf } from './problem.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Attempts before giving up when concurrent writes keep changing the ETag. */
const TRIES_MAX = 5;

/** The route that reads what each editable route writes. */
const readRoutes = { putApp: 'getApp', putCluster: 'getCluster', setStack: 'getStack' } as const;

/** Returns the fields of `after` that differ from `before`. */
export const changesOf = <T extends object>(before: Fields, after: T): Partial<T> =>
  Object.fromEntries(Object.entries(after).filter(([key, value]) => !isSame(value, before[key]))) as Partial<T>;

/**
 * Saves the fields that the user edited, and keeps concurrent changes to the other fields (read, merge, write with `If-Match`).
 *
 * @throws ApiProblem, with code `edited-meanwhile` if another user changed one of the same fields
 */
export async function edit<N extends keyof typeof readRoutes>(
  name: N,
  params: ApiRequest<N>['params'],
  before: ApiBody<N> & Fields,
  after: ApiBody<N> & Fields,
): Promise<void> {
  const changes = changesOf(before, after);
  if (Object.keys(changes).length === 0) return;
  for (let tries = 1; ; tries++) {
    const response = await send(readRoutes[name], { params });
    const current: Fields = await response.json();
    const hasConflict = Object.keys(changes).some((key) => !isSame(current[key], before[key]));
    if (hasConflict) throw editConflict();
    const others = Object.fromEntries(Object.keys(after).map((key) => [key, current[key]]));
    const headers = { 'if-match': response.headers.get('etag') ?? '' };
    try {
      await send(name, { params, body: { ...others, ...changes }, headers });
      return;
    } catch (error) {
      if (tries >= TRIES_MAX || problemOf(error).code !== 'precondition-failed') throw error;
    }
  }
}
