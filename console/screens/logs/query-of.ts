/** The log filters as they are stored in the URL. An unset filter is an empty string. */
export interface LogChoice {
  readonly q: string;
  readonly since: string;
  readonly from: string;
  readonly to: string;
  readonly tail: string;
  readonly stream: string;
  readonly replica: string;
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
  'previous',
] as const satisfies readonly (keyof LogChoice)[];

/** `custom` selects the range between `from` and `to`. */
export const sinceChoices = ['', '5m', '15m', '1h', '6h', '24h', 'custom'] as const;
export const tailChoices = ['100', '1000', '5000'] as const;
const TAIL_DEFAULT = '1000';

export const choiceOf = (query: URLSearchParams): LogChoice =>
  Object.fromEntries(names.map((name) => [name, query.get(name) ?? (name === 'tail' ? TAIL_DEFAULT : '')])) as Record<
    keyof LogChoice,
    string
  >;

/** Converts the filters to the API's query. A download gets all lines, and the screen gets the last lines of each container. */
export function logQueryOf(
  { q, since, from, to, tail, stream, replica, previous }: LogChoice,
  isFile = false,
): URLSearchParams {
  const query = new URLSearchParams();
  const set = (name: string, value: string | undefined): void => {
    if (value !== undefined && value !== '') query.set(name, value);
  };
  set('grep', q);
  set('since', since === 'custom' ? momentOf(from) : since);
  if (since === 'custom') set('until', momentOf(to));
  if (!isFile) set('tail', tail);
  set('stream', stream);
  set('replica', replica);
  set('previous', previous);
  return query;
}

/** Converts a `datetime-local` value in the user's time zone to RFC 3339 in UTC. */
function momentOf(local: string): string | undefined {
  const at = new Date(local);
  return local === '' || Number.isNaN(at.getTime()) ? undefined : at.toISOString();
}
