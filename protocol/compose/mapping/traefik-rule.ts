/** One alternative of a Traefik rule. */
export interface Match {
  readonly host?: string;
  readonly path?: string;
}

const MATCHES_MAX = 64;
const RULE_LENGTH_MAX = 1_024;

const matchesOf = (kind: string, values: readonly string[]): Match[] =>
  values.map((value) => (kind === 'Host' ? { host: value.toLowerCase() } : { path: value.replace(/\/$/, '') }));

/** Combines two conditions that must both hold. A route has only one host and one path. */
function both(left: Match[] | undefined, right: Match[] | undefined): Match[] | undefined {
  if (!left || !right || left.length * right.length > MATCHES_MAX) return undefined;
  if (left.some((a) => right.some((b) => (a.host && b.host) || (a.path && b.path)))) return undefined;
  return left.flatMap((a) => right.map((b) => ({ ...a, ...b })));
}

/** Parses a rule of Traefik 1, such as `Host:a.test,b.test;PathPrefix:/api`. Returns undefined if it has other matchers. */
export function parseFrontendRule(rule: string): Match[] | undefined {
  if (rule.length > RULE_LENGTH_MAX) return undefined;
  return rule
    .split(';')
    .filter((part) => part.trim() !== '')
    .map((part) => {
      const [, kind, values = ''] = /^(Host|PathPrefix|PathPrefixStrip):(.*)$/.exec(part.trim()) ?? [];
      return kind
        ? matchesOf(
            kind,
            values.split(',').map((value) => value.trim()),
          )
        : undefined;
    })
    .reduce(both, [{}]);
}

/** Parses a rule of Traefik 2 or 3. Returns undefined unless it consists of `Host`, `PathPrefix`, `&&`, `||` and parentheses. */
export function parseRouterRule(rule: string): Match[] | undefined {
  if (rule.length > RULE_LENGTH_MAX) return undefined;
  const tokens: string[] = rule.match(/\w+\([^()]*\)|&&|\|\||\S/g) ?? [];
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined;
  function operand(): Match[] | undefined {
    if (take('(')) {
      const inner = alternatives();
      return take(')') ? inner : undefined;
    }
    const [, kind, values = ''] = /^(Host|PathPrefix)\((.*)\)$/s.exec(tokens.shift() ?? '') ?? [];
    return kind
      ? matchesOf(
          kind,
          values.split(',').map((value) => value.trim().replaceAll(/[`"]/g, '')),
        )
      : undefined;
  }
  function alternatives(): Match[] | undefined {
    let matches = operand();
    while (take('&&')) matches = both(matches, operand());
    const others = take('||') ? alternatives() : [];
    return matches && others && [...matches, ...others];
  }
  const matches = alternatives();
  return tokens.length === 0 ? matches : undefined;
}
