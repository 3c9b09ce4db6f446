import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { compareText } from '../lib/core/order.ts';

export interface PageQuery {
  readonly limit?: number;
  readonly cursor?: string;
}

export interface Page<T> {
  readonly items: readonly T[];
  readonly nextCursor?: string;
}

/**
 * Returns one page of a list, sorted by key. The cursor is the last key of the previous page, so adding or removing items between
 * requests never repeats or skips other items.
 *
 * @param keyOf must be unique per item
 */
export function pageOfItems<T>(
  items: readonly T[],
  keyOf: (item: T, index: number) => string,
  page: PageQuery,
  order: 'ascending' | 'descending' = 'ascending',
): Page<T> {
  const sign = order === 'ascending' ? 1 : -1;
  const after = page.cursor === undefined ? undefined : decodeCursor(page.cursor);
  const limit = page.limit ?? limits.pageItems;
  const rest = items
    .map((item, index) => ({ item, key: keyOf(item, index) }))
    .filter(({ key }) => after === undefined || compareText(key, after) * sign > 0)
    .sort((a, b) => compareText(a.key, b.key) * sign);
  const shown = rest.slice(0, limit);
  const last = shown.at(-1);
  return {
    items: shown.map(({ item }) => item),
    ...(rest.length > limit && last !== undefined ? { nextCursor: encodeCursor(last.key) } : {}),
  };
}

/** Returns a key that keeps an item at its position, for a list whose items have no key that sorts them. */
export const positionKey = (index: number): string => String(index).padStart(6, '0');

const encodeCursor = (key: string): string => Buffer.from(key).toString('base64url');

function decodeCursor(cursor: string): string {
  const key = Buffer.from(cursor, 'base64url').toString();
  if (encodeCursor(key) === cursor) return key;
  throw new ShoalError('invalid-request', msg('http.invalid-cursor'), {
    fieldErrors: [{ pointer: '/cursor', detail: msg('http.field-invalid') }],
  });
}
