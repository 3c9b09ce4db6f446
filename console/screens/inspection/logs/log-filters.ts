import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { AROUND_MS } from '../../../../protocol/inspection/access-log-text.ts';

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
  /** The name of one replica's container, which may have been removed. */
  readonly containerName: string;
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
  'containerName',
  'previous',
] as const satisfies readonly (keyof LogFilters)[];

/** `custom` selects the range between `from` and `to`. */
export const sinceChoices = ['', '5m', '15m', '1h', '6h', '24h', '3d', '7d', 'custom'] as const;
export const tailChoices = ['100', '1000', '5000'] as const;
const TAIL_DEFAULT = '1000';

export const filtersOf = (query: URLSearchParams): LogFilters =>
  Object.fromEntries(names.map((name) => [name, query.get(name) ?? (name === 'tail' ? TAIL_DEFAULT : '')])) as Record<
    keyof LogFilters,
    string
  >;

/** Converts the filters to the API's query. A download gets all lines, and the screen gets the last lines of each container. */
export function logQueryOf(
  { q, since, from, to, tail, stream, replica, container, containerName, previous }: LogFilters,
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
    containerName: containerName || undefined,
    previous: previous === 'true' || undefined,
  };
}

/** Returns the filters that show a container's lines from before a request began until after it ended. */
export function filtersAround(containerName: string, { at, durationMs }: { at: string; durationMs: number }) {
  const endMs = Date.parse(at);
  return {
    containerName,
    since: 'custom',
    from: localInput(endMs - durationMs - AROUND_MS),
    to: localInput(endMs + AROUND_MS),
  };
}

/** Formats a time as a `datetime-local` value in the user's time zone. It is empty if the time is invalid. */
export function localInput(atMs: number): string {
  const shifted = new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000);
  return shifted.toJSON()?.slice(0, 19) ?? '';
}

/** Converts a `datetime-local` value in the user's time zone to RFC 3339 in UTC. */
function toTimestamp(local: string): string | undefined {
  const at = new Date(local);
  return local === '' || Number.isNaN(at.getTime()) ? undefined : at.toISOString();
}
