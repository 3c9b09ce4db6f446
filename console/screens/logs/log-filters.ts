import type { ApiQuery } from '../../../protocol/api-client.ts';

/** The log filters as they are stored in the URL. An unset filter is an empty string. */
export interface LogFilters {
  readonly q: string;
  readonly since: string;
  readonly from: string;
  readonly to: string;
  readonly tail: string;
  readonly stream: string;
  readonly replica: string;
  readonly container: string;
  /** `true` shows the last output of containers that were removed in the past hour. */
  readonly previous: string;
}

const names = [
  'q',
  'since',
  'from',
  'to',
  'tail',
  'stream',
  'replica',
  'container',
  'previous',
] as const satisfies readonly (keyof LogFilters)[];

/** `custom` selects the range between `from` and `to`. */
export const sinceChoices = ['', '5m', '15m', '1h', '6h', '24h', 'custom'] as const;
export const tailChoices = ['100', '1000', '5000'] as const;
const TAIL_DEFAULT = '1000';

export const filtersOf = (query: URLSearchParams): LogFilters =>
  Object.fromEntries(names.map((name) => [name, query.get(name) ?? (name === 'tail' ? TAIL_DEFAULT : '')])) as Record<
    keyof LogFilters,
    string
  >;

/** Converts the filters to the API's query. A download gets all lines, and the screen gets the last lines of each container. */
export function logQueryOf(
  { q, since, from, to, tail, stream, replica, container, previous }: LogFilters,
  isFile = false,
): ApiQuery<'readAppLogs'> {
  const isCustom = since === 'custom';
  return {
    grep: q || undefined,
    since: isCustom ? toTimestamp(from) : since || undefined,
    until: isCustom ? toTimestamp(to) : undefined,
    tail: isFile || tail === '' ? undefined : Number(tail),
    stream: stream === 'stdout' || stream === 'stderr' ? stream : undefined,
    replica: replica === '' ? undefined : Number(replica),
    container: container || undefined,
    previous: previous === 'true' || undefined,
  };
}

/** Converts a `datetime-local` value in the user's time zone to RFC 3339 in UTC. */
function toTimestamp(local: string): string | undefined {
  const at = new Date(local);
  return local === '' || Number.isNaN(at.getTime()) ? undefined : at.toISOString();
}
