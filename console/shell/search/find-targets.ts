/** A page or resource that the search can open. */
export interface Target {
  readonly name: string;
  /** The translated kind, such as "App". */
  readonly kind: string;
  readonly href: string;
  /** Text that is searched but not shown, such as an ID. */
  readonly keywords?: string;
}

const RESULTS_MAX = 30;

/**
 * Returns the targets that contain every word of the query. Exact names come first, then prefixes, then the rest.
 * A name also counts without its stack, and ties keep their order.
 */
export function findTargets(targets: readonly Target[], query: string): readonly Target[] {
  const text = query.trim().toLowerCase();
  const words = text.split(/\s+/);
  const rankOf = ({ name }: Target): number => {
    const names = [name, name.slice(name.lastIndexOf('/') + 1)].map((one) => one.toLowerCase());
    if (text === '' || names.includes(text)) return 0;
    return names.some((one) => one.startsWith(text)) ? 1 : 2;
  };
  return targets
    .filter(({ name, kind, keywords = '' }) => {
      const searched = `${name} ${kind} ${keywords}`.toLowerCase();
      return words.every((word) => searched.includes(word));
    })
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, RESULTS_MAX);
}
