import { fitsConstraint } from '../foundation/fits-constraint.ts';

type Matcher = (labels: Readonly<Record<string, string>>) => boolean;

const WORD = '[^\\s=!,()]+';
const EXISTENCE = new RegExp(`^(!?)(${WORD})$`);
const EQUALITY = new RegExp(`^(${WORD})\\s*(==?|!=)\\s*(${WORD})$`);
const MEMBERSHIP = new RegExp(`^(${WORD})\\s+(in|notin)\\s*\\(\\s*(${WORD}(?:\\s*,\\s*${WORD})*)\\s*\\)$`);

function parseRule(text: string): Matcher | undefined {
  const [, not, key] = EXISTENCE.exec(text) ?? [];
  if (key !== undefined) return (labels) => Object.hasOwn(labels, key) === (not === '');
  const [, label, operator, list = ''] = EQUALITY.exec(text) ?? MEMBERSHIP.exec(text) ?? [];
  if (label === undefined) return undefined;
  const op = operator === '!=' || operator === 'notin' ? '!=' : '==';
  const values = list.split(',').map((value) => value.trim());
  return (labels) => fitsConstraint(labels, { label, op, values });
}

/**
 * Parses a label selector in the syntax of kubectl, such as `tier=web,env in (a,b),!legacy`. Returns undefined if it is invalid.
 * An empty selector or value is invalid, because an unset shell variable must not select everything.
 */
export function parseSelector(text: string): Matcher | undefined {
  const rules = text.split(/,(?![^(]*\))/).map((rule) => parseRule(rule.trim()));
  return rules.every((rule) => rule !== undefined) ? (labels) => rules.every((rule) => rule(labels)) : undefined;
}
