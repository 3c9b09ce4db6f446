import { formatMessage } from '../../protocol/messages/message.ts';
import type { Route } from '../../protocol/schemas/traffic/route.ts';
import { describeRemovedRules } from '../../protocol/traffic/route-policies.ts';
import { formatRoute } from '../../protocol/traffic/route-syntax.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';

/** These warnings are about access or data, so -q and --json do not hide them. */
function warn({ io }: Session, lines: readonly string[]): void {
  for (const line of new Set(lines)) io.err.write(`warning: ${printableLine(line)}\n`);
}

/** Prints the warnings of routes, the ingress or a plan, such as the ways around an access policy. */
export function printWarnings(
  session: Session,
  routes: readonly Pick<Route, 'warnings' | 'publicPortWarning'>[],
): void {
  warn(
    session,
    routes
      .flatMap(({ warnings = [], publicPortWarning = [] }) => warnings.concat(publicPortWarning))
      .map(({ detail }) => detail),
  );
}

/** Prints the policy rules that routes lose. */
export function warnOfRemovedRules(session: Session, before: readonly Route[], after: readonly Route[]): void {
  const messages = after.flatMap((route) => {
    const old = before.find(({ id }) => id === route.id);
    return describeRemovedRules(formatRoute(route), old?.options?.policies, route.options?.policies);
  });
  warn(session, messages.map(formatMessage));
}

/** Prints the limits of new TCP and UDP routes. */
export function notePortRoutes(session: Session, added: readonly Route[]): void {
  if (!added.some(({ protocol, internal }) => !internal && (protocol === 'tcp' || protocol === 'udp'))) return;
  session.info(
    'note: a container that connects to a TCP or UDP route on its own host appears with a private address, so do not let the app trust private addresses',
  );
  session.info('note: alerts do not count the errors of TCP and UDP clients, so monitor the port from outside');
}
