import type { FieldChange, StackReview } from '../../../protocol/schemas/stacks/stack-review.ts';
import { printableLine } from './format.ts';
import type { Paint } from './paint.ts';
import { tableLines } from './table.ts';

function changeLine({ field, from, to }: FieldChange, paint: Paint): string {
  if (from === undefined) return paint('good', printableLine(`+ ${field}: ${to}`));
  if (to === undefined) return paint('bad', printableLine(`- ${field}: ${from}`));
  return paint('busy', printableLine(`~ ${field}: ${from} -> ${to}`));
}

/** Formats changes under the names of their apps, with `+` for added, `-` for removed and `~` for changed. */
export const fieldChangeLines = (changes: readonly FieldChange[], paint: Paint): string[] =>
  [...Map.groupBy(changes, ({ app = '(stack)' }) => app)].flatMap(([app, own]) => [
    paint('strong', `${printableLine(app)}:`),
    ...own.map((change) => `  ${changeLine(change, paint)}`),
  ]);

/** Formats a table of overrides after an empty line, or nothing if there are none. */
export function overrideLines(
  overrides: readonly (FieldChange & { readonly outcome?: string })[],
  paint: Paint,
): string[] {
  if (overrides.length === 0) return [];
  const table = tableLines(
    [
      { title: 'APP', cell: ({ app }) => app },
      { title: 'OVERRIDE', cell: ({ field }) => field },
      { title: 'PLAN', cell: ({ outcome }) => (outcome === 'replaced' ? 'source wins' : outcome) },
      { title: 'SOURCE', cell: ({ from = '(not set)' }) => from },
      { title: 'CURRENT', cell: ({ to = '(removed)' }) => to },
    ],
    overrides,
    paint,
  );
  return ['', ...table];
}

export const reviewLines = ({ diff = [], overrides = [] }: StackReview, paint: Paint): string[] => [
  ...(diff.length > 0 ? ['', ...fieldChangeLines(diff, paint)] : []),
  ...overrideLines(overrides, paint),
];
