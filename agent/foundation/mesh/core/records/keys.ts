import type { Hlc } from './record.ts';

/** Maximum key length in ASCII characters. The longest key is a manifest's: the longest repository name plus a SHA-512 digest. */
const KEY_LENGTH_MAX = 336;
/** A history key is longer, because it appends a timestamp to another key. */
const HISTORY_KEY_LENGTH_MAX = 512;
const PATTERN = /^[a-z]+(\/[A-Za-z0-9._:@+-]{1,255})+$/;

/** Prefix of the records that lost a conflict. */
export const HISTORY_PREFIX = 'history/';
/** Prefix of the records that admit a host. The host id follows. */
export const MEMBER_PREFIX = 'members/';
/** Prefix of the records that evict a host. The host id follows. Evictions can never be deleted. */
export const EVICTION_PREFIX = 'evictions/';

/** Checks the syntax of a key. Unknown record kinds are allowed, because a newer member may know them. */
export const isKey = (text: string): boolean =>
  text.length <= (text.startsWith(HISTORY_PREFIX) ? HISTORY_KEY_LENGTH_MAX : KEY_LENGTH_MAX) && PATTERN.test(text);

/** Returns the key under which the losing version of a conflict over `key` is kept. */
export const historyKey = (key: string, loser: Hlc): string => `${HISTORY_PREFIX}${key}/${loser}`;

/** Splits a history key into the original key and the losing timestamp. Returns undefined for any other key. */
export function parseHistoryKey(key: string): { readonly of: string; readonly loser: Hlc } | undefined {
  if (!key.startsWith(HISTORY_PREFIX)) return undefined;
  const rest = key.slice(HISTORY_PREFIX.length);
  const slash = rest.lastIndexOf('/');
  return slash <= 0 ? undefined : { of: rest.slice(0, slash), loser: rest.slice(slash + 1) as Hlc };
}
