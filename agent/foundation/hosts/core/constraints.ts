import type { FieldError } from '../../../../protocol/errors.ts';
import { fitsConstraint } from '../../../../protocol/foundation/fits-constraint.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Constraint } from '../../../../protocol/schemas/foundation/common.ts';

export type Match =
  { readonly ok: true } | { readonly ok: false; readonly constraint: Constraint; readonly detail: Message };

/** Checks a host's labels against constraints. On a mismatch, returns the first constraint that fails and an explanation. */
export function match(labels: Readonly<Record<string, string>>, constraints: readonly Constraint[]): Match {
  for (const constraint of constraints) {
    if (fitsConstraint(labels, constraint)) continue;
    const value = Object.hasOwn(labels, constraint.label) ? labels[constraint.label] : undefined;
    const needed = formatConstraint(constraint);
    const detail =
      value === undefined
        ? msg('hosts.constraint-label-missing', { constraint: needed })
        : msg('hosts.constraint-mismatch', { constraint: needed, value: formatValue(value) });
    return { ok: false, constraint, detail };
  }
  return { ok: true };
}

/** Validates what the schema cannot: a numeric comparison must have exactly one number. */
export function validateConstraints(constraints: readonly Constraint[], pointer: string): FieldError[] {
  return constraints.flatMap(({ op, values }, index): FieldError[] => {
    const isComparison = op === '<' || op === '<=' || op === '>' || op === '>=';
    const [value = '', ...more] = values;
    if (!isComparison || (more.length === 0 && value.trim() !== '' && Number.isFinite(Number(value)))) return [];
    return [{ pointer: `${pointer}/${index}/values`, detail: msg('hosts.field-needs-number', { op }) }];
  });
}

/** Formats a constraint as users write it, such as `disk == ssd` or `zone in (a, b)`. */
function formatConstraint({ label, op, values }: Constraint): string {
  const isList = op === 'in' || values.length > 1;
  const text = isList
    ? `${label} ${listOperatorOf(op)} (${values.map(formatValue).join(', ')})`
    : `${label} ${op} ${formatValue(values[0] ?? '')}`;
  return text.slice(0, 512);
}

const listOperatorOf = (op: Constraint['op']): string => (op === '!=' ? 'not in' : 'in');

const formatValue = (value: string): string => (value === '' ? '""' : value.slice(0, 64));
