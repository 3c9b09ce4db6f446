/** Facts about route policies that the agent and its clients share. */
import { type Message, msg } from '../messages/message.ts';
import type { RouteRequest } from '../schemas/traffic/route.ts';
import type { RoutePolicy } from '../schemas/traffic/route-policy.ts';

/** A bcrypt hash of this cost takes about 0.1 s to verify, during which a proxy worker serves nothing else. */
export const BCRYPT_COST_MAX = 11;
/** These frame the message or belong to one connection. A wrong value would desynchronize a connection that clients share. */
export const FRAMING_HEADER = /^(content.length|transfer.encoding|connection|keep.alive|upgrade|te|trailer|expect)$/i;
const BCRYPT = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/;
/** apr1, SHA-1 and SHA-2 with the default number of rounds. */
const OTHER_HASH = /^(\$(apr1|1|5|6)\$[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{22,86}|\{SHA\}[A-Za-z0-9+/]{27}=)$/;

/** Checks whether a text is an `htpasswd` hash that the proxy can verify quickly enough. */
export function isUsableHash(hash: string): boolean {
  const cost = Number(BCRYPT.exec(hash)?.[1]);
  return (cost >= 4 && cost <= BCRYPT_COST_MAX) || OTHER_HASH.test(hash);
}

/** Returns a policy's path in lowercase and without a trailing slash. It is empty for the whole route. */
export const policyPathOf = ({ path = '' }: Pick<RoutePolicy, 'path'>): string => path.toLowerCase().replace(/\/$/, '');

/** Checks whether `path` is `prefix` or lies below it. Both are normalized, and the root is the empty string. */
export const isWithin = (path: string, prefix: string): boolean => `${path}/`.startsWith(`${prefix}/`);

/** Returns the names of the rules that a policy has. */
export const ruleNamesOf = ({ path: _, ...rules }: RoutePolicy): string[] =>
  Object.entries(rules).flatMap(([name, value]) => (value ? name : []));

/** Returns one warning for each policy of `before` that has a rule which `after` lacks. */
export function describeRemovedRules(
  route: string,
  before: readonly RoutePolicy[] = [],
  after: readonly RoutePolicy[] = [],
): Message[] {
  return before.flatMap((policy) => {
    const path = policyPathOf(policy);
    const kept = after.filter((each) => isWithin(path, policyPathOf(each))).flatMap(ruleNamesOf);
    const rules = ruleNamesOf(policy).filter((name) => !kept.includes(name));
    return rules.length === 0 ? [] : msg('policy-settings.removed', { route, path: path || '/', rules });
  });
}

/** An access rule outside Shoal: the app checks the `address` of its clients, or relies on a `proxy` to check them. */
export type OwnRuleKind = 'address' | 'proxy';
/** Lists the kinds of such rules that an app's Compose file shows, separated by commas. */
export const OWN_RULES_LABEL = 'stack.shoal.access-rules';

/** Checks whether a route leaves such a rule in force, or has a policy for all its requests in place of it. */
export function keepsOwnRule(kind: OwnRuleKind, route: RouteRequest): boolean {
  const { protocol, internal, proxyProtocol, options } = route;
  const path = policyPathOf(route);
  if (protocol === 'tcp' || protocol === 'udp' || internal || path === '/.well-known/acme-challenge') return true;
  if (kind === 'address' && proxyProtocol) return true;
  return (options?.policies ?? [])
    .filter((policy) => isWithin(path, policyPathOf(policy)))
    .some(
      ({ redirect, allow, basicAuth, forwardAuth, teamOnly }) =>
        redirect ?? allow ?? (kind === 'proxy' && (basicAuth ?? forwardAuth ?? teamOnly)),
    );
}
