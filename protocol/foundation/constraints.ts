import type { Constraint } from '../schemas/foundation/common.ts';

const LABEL = '[a-zA-Z0-9](?:[a-zA-Z0-9._/-]*[a-zA-Z0-9])?';
const comparison = new RegExp(`^(${LABEL})\\s*(==|!=|>=|<=|>|<)\\s*(.+)$`);
const membership = new RegExp(`^(${LABEL})\\s+in\\s+\\(?([^()]+)\\)?$`);
const operators: readonly Constraint['op'][] = ['==', '!=', 'in', '>=', '<=', '>', '<'];

/** Parses a constraint: `zone==a`, `arch!=arm64`, `zone in (a,b)` or `cores>=16`. `==` and `!=` also accept comma-separated values. */
export function parseConstraint(line: string): Constraint | undefined {
  const among = membership.exec(line);
  const [, label, op, list] = among === null ? (comparison.exec(line) ?? []) : [undefined, among[1], 'in', among[2]];
  const known = operators.find((operator) => operator === op);
  const values = (list ?? '').split(',').map((value) => value.trim());
  return label === undefined || known === undefined || values.includes('') ? undefined : { label, op: known, values };
}

export const writeConstraint = ({ label, op, values }: Constraint): string =>
  op === 'in' ? `${label} in (${values.join(',')})` : `${label}${op}${values.join(',')}`;

/** Parses the rules of a setting that selects hosts. They were checked when it was stored. */
export const parseRules = (rules: readonly string[] = []): Constraint[] =>
  rules.flatMap((rule) => parseConstraint(rule) ?? []);
