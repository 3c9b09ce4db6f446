import { contains } from '../../../../../protocol/foundation/ipv4.ts';
import type { RoutePolicy } from '../../../../../protocol/schemas/traffic/route-policy.ts';
import { isSame } from '../overrides/fields.ts';

const RANGES_COMPARED = 8;

/** Only a few IPv4 ranges may differ, which bounds the work. Any other difference counts as not covered. */
function covers(outer: readonly string[] = [], inner: readonly string[] = []): boolean {
  const listed = new Set(outer);
  const others = inner.filter((range) => !listed.has(range));
  const isInside = (range: string) => outer.some((each) => !`${each}${range}`.includes(':') && contains(each, range));
  return others.length <= RANGES_COMPARED && others.every(isInside);
}

type Rules = Required<RoutePolicy>;

/** For each rule that keeps requests from an app: whether `next` admits nothing that `old` refuses. */
const IS_AS_STRICT: { readonly [Rule in keyof Rules]?: (old: Rules[Rule], next: Rules[Rule]) => boolean } = {
  allow: (old, next) => covers(old, next),
  deny: (old, next) => covers(next, old),
  basicAuth: (old, next) =>
    next.every((user) => old.some((each) => each.name === user.name && each.passwordHash === user.passwordHash)),
  // Clients could forge a header that is no longer copied.
  forwardAuth: ({ copyHeaders: before = [], ...old }, { copyHeaders = [], ...next }) =>
    isSame(old, next) && before.every((header) => copyHeaders.includes(header)),
  teamOnly: () => true,
  rateLimit: (old, next) =>
    next.requests * old.periodMs <= old.requests * next.periodMs &&
    (next.burst ?? next.requests) <= (old.burst ?? old.requests),
  maintenance: (old, next) => covers(old.allow, next.allow),
};

function isKept<Rule extends keyof Rules>(rule: Rule, old: Partial<Rules>, next: readonly Partial<Rules>[]): boolean {
  const before = old[rule];
  return !before || next.some(({ [rule]: after }) => after && IS_AS_STRICT[rule]?.(before, after));
}

/** Lists the rules that are weaker or missing in `next`. Both are all the policies that apply to one request. */
export const weakenedRules = (old: readonly RoutePolicy[], next: readonly RoutePolicy[]): string[] =>
  (Object.keys(IS_AS_STRICT) as (keyof Rules)[]).filter((rule) => !old.every((policy) => isKept(rule, policy, next)));
