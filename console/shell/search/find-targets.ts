/** A page or resource that the search can open. */
export interface Target {
  readonly name: string;
  /** The translated kind, such as "App". */
  readonly kind: string;
  readonly href: string;
  /** Text that is searched but not shown, such as an ID. */
  readonly keywords?: string;
  /** The text of the button that gets the focus on that page. */
  readonly control?: string | undefined;
}

/** An action for which the user must still choose a stack, an app or a host. */
export interface Question extends Pick<Target, 'name' | 'kind'> {
  readonly choices: readonly Target[];
}

export type Result = Target | Question;

/** An action that matches the query. It is exact if the query has whole words of it. */
export type ActionResult = Result & { readonly isExact: boolean };

const RESULTS_MAX = 30;

const ranks = { exactName: 0, exactAction: 1, startOfName: 2, action: 3, other: 4 } as const;

/**
 * Returns the targets that contain every word of the query, and the given actions, in the order of `ranks`.
 * A name also counts without its stack, and ties keep their order.
 */
export function findTargets(
  targets: readonly Target[],
  query: string,
  actions: readonly ActionResult[] = [],
): readonly Result[] {
  const text = query.trim().toLowerCase();
  const words = text.split(/\s+/);
  const rankOf = (result: Target | ActionResult): number => {
    if ('isExact' in result) return result.isExact ? ranks.exactAction : ranks.action;
    const { name } = result;
    const names = [name, name.slice(name.lastIndexOf('/') + 1)].map((one) => one.toLowerCase());
    if (text === '' || names.includes(text)) return ranks.exactName;
    return names.some((one) => one.startsWith(text)) ? ranks.startOfName : ranks.other;
  };
  const matching = targets.filter(({ name, kind, keywords = '' }) => {
    const searched = `${name} ${kind} ${keywords}`.toLowerCase();
    return words.every((word) => searched.includes(word));
  });
  return [...matching, ...actions].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, RESULTS_MAX);
}
