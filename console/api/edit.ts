import { isSame } from '../format/same.ts';
import { open, request } from './client.ts';
import { editedMeanwhile, problemOf } from './problem.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Attempts before giving up when concurrent writes keep changing the ETag. */
const TRIES_MAX = 5;

/** Returns the fields of `after` that differ from `before`. */
export const changesOf = <T extends object>(before: T, after: T): Partial<T> =>
  Object.fromEntries(
    Object.entries(after).filter(([key, value]) => !isSame(value, (before as Fields)[key])),
  ) as Partial<T>;

/**
 * Saves the fields that the user edited, and keeps concurrent changes to the other fields (read, merge, write with `If-Match`).
 *
 * @throws ApiProblem, with code `edit-conflict` if another user changed one of the same fields
 */
export async function edit<T extends object>(path: string, before: T, after: T): Promise<void> {
  const changes = changesOf(before, after);
  if (Object.keys(changes).length === 0) return;
  for (let tries = 1; ; tries++) {
    const response = await open('GET', path);
    const now = (await response.json()) as Fields;
    const isTaken = Object.keys(changes).some((key) => !isSame(now[key], (before as Fields)[key]));
    if (isTaken) throw editedMeanwhile();
    const others = Object.fromEntries(Object.keys(after).map((key) => [key, now[key]]));
    const headers = { 'if-match': response.headers.get('etag') ?? '' };
    try {
      await request('PUT', path, { body: { ...others, ...changes }, headers });
      return;
    } catch (error) {
      if (tries >= TRIES_MAX || problemOf(error).code !== 'precondition-failed') throw error;
    }
  }
}
