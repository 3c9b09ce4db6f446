import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { DomainCheck } from '../../../../protocol/schemas/traffic/domain-check.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { awaitsNextTry } from '../../../../protocol/stacks/stack-parts.ts';
import { addressesGuardedBy } from '../../../../protocol/traffic/guarded-addresses.ts';
import { routeNameOf } from '../../../../protocol/traffic/route-name.ts';
import { policyPathOf, ruleNamesOf } from '../../../../protocol/traffic/route-policies.ts';
import type { RouteSettings } from '../../../../protocol/traffic/route-settings.ts';
import { formatRoute, parseRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { noteCertificates } from '../../certificate-warnings.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { positionals } from '../../command-module.ts';
import { waitForIngress } from '../../deploy-routes.ts';
import type { ConfirmFlags } from '../../flags/confirm.ts';
import { confirm, withConfirmFlags } from '../../flags/confirm.ts';
import type { PolicyFlags } from '../../flags/policy.ts';
import { changePolicies, hasPolicyFlags, withPolicyFlags } from '../../flags/policy.ts';
import { routeRequest } from '../../parse/route.ts';
import { parseApp, parseAppFilter } from '../../parse/values.ts';
import { notePortRoutes, printWarnings } from '../../route-warnings.ts';
import type { Session } from '../../session.ts';
import type { ShortHelp } from '../../short-help.ts';
import { withShortHelp } from '../../short-help.ts';
import { printableLine } from '../../view/format.ts';
import { routeColumns, routeLines, routeText } from '../../view/routes.ts';
import { addRouteHosts } from './route-hosts.ts';
import { addRouteLogs } from './route-logs.ts';
import { addRouteUsage } from './route-usage.ts';

const EXAMPLES = `
Examples:
  # Serve a name on ports 80 and 443, from container port 8080
  shoal route add shop/web shop.example.com:8080

  # Send one path to another app
  shoal route add shop/api shop.example.com/api:3000 --strip-prefix

  # Let Shoal choose the URL
  shoal route add shop/web 8080

  # Forward a TCP port on every host
  shoal route add shop/db tcp/5432:5432

  # Forward it only to the primary
  shoal route add shop/db tcp/5432:5432 --role primary

  # Ask for a password, from the first request on
  shoal route add shop/admin admin.example.com:8080 --basic-auth alice

  # Let the app hold its own certificate
  shoal route add shop/vault tls/vault.example.com:8200

  # Put a circuit breaker in front of calls from other apps
  shoal route add shop/api 3000 --internal --fallback-status 503
`;

const SHORT_HELP: ShortHelp = {
  examples: [
    'shoal route add shop/web shop.example.com:8080',
    'shoal route add shop/api shop.example.com/api:3000 --strip-prefix',
    'shoal route add shop/db tcp/5432:5432',
  ],
  flags: {
    'strip-prefix': 'Remove the path before the app gets a request',
    sticky: 'Keep each client on one replica',
    internal: "Serve only containers on the app's networks",
    allow: 'Admit only these addresses',
    'basic-auth': 'Ask for the password of this user',
    'rate-limit': 'Limit the requests of each client',
    'max-body': 'Largest request body',
  },
  details: EXAMPLES,
};

const POLICY_EXAMPLES = `
Examples:
  # Admit only the office network to /admin
  shoal route policy shop.example.com --path /admin --allow 192.0.2.0/24

  # Add a user, and remove another
  shoal route policy shop.example.com --basic-auth bob --remove alice

  # Show a maintenance page, and end that
  shoal route policy shop.example.com --maintenance
  shoal route policy shop.example.com --no-maintenance

  # Close the other ways to the same port of the app
  shoal route policy shop.example.com --close-bypasses

  # Remove the policy of /admin
  shoal route policy shop.example.com --path /admin --clear
`;

interface PathFlag {
  readonly path?: string;
}

export const routeCommands: CommandModule = {
  add: addRouteCommands,
  listings: [{ command: 'route ls', collections: ['routes'] }],
};

function addRouteCommands(program: Command, handle: Handle): void {
  const route = program.command('route').description('Manage the URLs and ports that lead to apps');
  handle(
    route
      .command('ls')
      .description('List routes with their URLs and traffic')
      .argument('[stack/app]', 'A stack or an app'),
    listRoutes,
  );
  const selecting = (command: Command): Command =>
    command
      .argument('<id|stack/app>', 'A route ID, a name such as shop.example.com, or an app')
      .argument('[route]', 'Which route of the app, if it has several');
  handle(selecting(route.command('show').description('Show a route with its options and endpoints')), showRoute);
  addRouteLogs(route, handle, findRoute);
  addRouteUsage(route, handle, findRoute);
  addRouteHosts(route, handle);
  const add = route
    .command('add')
    .description('Add a route, or update the one with the same address; omitted settings are unchanged')
    .argument('<stack/app>')
    .argument('<route>', 'PORT, NAME[/PATH]:PORT, tls/NAME:PORT, tcp/HOST_PORT:PORT or udp/HOST_PORT:PORT')
    .option('--internal', "Serve http://APP:PORT only to containers on the app's networks")
    .option('--default', 'Also serve the requests that match no name')
    .option('--no-default', 'Stop being the default route')
    .option('--role <name>', "Send traffic only to the replicas with this role, or 'none' for all")
    .option('--max-body <size>', "Largest request body, or 'none' (default: none)")
    .option('--connect-timeout <duration>', 'Time to wait for a connection to a replica (default: 2s)')
    .option('--idle-timeout <duration>', "Time that a request or WebSocket may be silent, or 'none' (default: 5m)")
    .option('--sticky', 'Keep each client on one replica, using a cookie')
    .option('--no-sticky', 'Balance every request')
    .option('--strip-prefix', 'Remove the path prefix before passing a request on')
    .option('--no-strip-prefix', 'Pass the whole path on')
    .option('--redirect-https', 'Always redirect HTTP requests to HTTPS')
    .option('--no-redirect-https', 'Serve both HTTP and HTTPS')
    .option(
      '--auto-redirect-https',
      'Redirect to HTTPS once the name has a trusted certificate (default for a new route)',
    )
    .option('--access-log <mode>', 'on, off, or with-query to also log query strings (default: on)')
    .option('--proxy-protocol', "Send the client's address to the app of a TLS route, with the PROXY protocol")
    .option('--no-proxy-protocol', 'Pass TLS connections on unchanged')
    .option(
      '--breaker-failures <number>',
      "Consecutive failures to connect that open a replica's breaker; 0 disables it (default: 5)",
    )
    .option('--breaker-open <duration>', 'Time until an open breaker lets one request through (default: 10s)')
    .option('--breaker-statuses <list>', "Also count these statuses as failures, such as 502,503 or 5xx, or 'none'")
    .option('--breaker-timeouts', 'Also count requests that time out')
    .option('--no-breaker-timeouts', 'Do not count requests that time out')
    .option('--breaker-slow <duration>', "Also count responses that take longer than this, or 'none'")
    .option(
      '--breaker-error-percent <number>',
      "Also open a breaker if this share of the requests within 10s fail, or 'none'",
    )
    .option('--fallback <app:port>', "App of the same stack that serves when no replica can, or 'none'")
    .option('--fallback-status <status>', 'Use a fixed response with this status as the fallback (default: 503)')
    .option('--fallback-body <text>', 'Body of the fixed response')
    .option('--fallback-type <type>', 'Content type of the fixed response (default: text/plain)')
    .option('--policy-path <prefix>', 'Apply the following policy flags only to this path (default: the whole route)');
  withShortHelp(add, SHORT_HELP);
  handle(withPolicyFlags(add), addRoute);
  const policy = selecting(route.command('policy'))
    .description('Protect a route, or change its requests and responses; omitted settings are unchanged')
    .option('--path <prefix>', 'Path that the policy covers, such as /admin (default: the whole route)')
    .option('--clear', 'Remove the policy with all its rules')
    .option(
      '--close-bypasses',
      'Protect or remove the other routes and published ports that get around its access rules',
    );
  handle(withConfirmFlags(withPolicyFlags(policy)).addHelpText('after', POLICY_EXAMPLES), setPolicy);
  handle(
    withConfirmFlags(selecting(route.command('rm').description('Remove a route; containers keep running'))),
    removeRoute,
  );
}

const NO_ROUTES = 'no routes; to add one: shoal route add STACK/APP PORT';

/** Says why a list of routes is empty. Those of a first deploy that was undone exist only in the stack's source. */
async function explainNoRoutes(api: Api, scope: string | undefined): Promise<string> {
  const stacks = await api.list('listStacks');
  const stack = stacks.find((each) => (scope ?? each.name) === each.name && awaitsNextTry(each))?.name;
  if (stack === undefined) return NO_ROUTES;
  return `no routes are served, because no deploy of stack ${stack} has succeeded; it keeps its routes for the next deploy: shoal stack deploy ${stack}`;
}

async function listRoutes(session: Session, _flags: object, [scope]: readonly string[]): Promise<void> {
  const filter = parseAppFilter(scope);
  const api = await session.api();
  const routes = await api.list('listRoutes', { query: { ...filter, stats: session.options.quiet !== true } });
  const isExplained = routes.length === 0 && session.options.json !== true && session.options.quiet !== true;
  const empty = isExplained ? await explainNoRoutes(api, filter.stack) : NO_ROUTES;
  session.table(routeColumns, routes, ({ id }) => id, empty);
  const missing = new Set(routes.flatMap(({ stats }) => stats?.missing ?? []));
  if (missing.size > 0) session.info(`traffic is incomplete: no response from ${[...missing].join(', ')}`);
  if (session.options.json !== true && session.options.quiet !== true) printWarnings(session, routes);
  noteCertificates(
    session,
    routes.filter(({ certificateWarning }) => certificateWarning?.kind !== 'not-ordered'),
  );
}

function isNamedBy(route: Route, text: string): boolean {
  const { id, stack, app, protocol, host, path = '', port } = route;
  const parsed = parseRoute(text);
  const names = [id, `${stack}/${app}`, host === undefined ? `${protocol}/${port}` : `${host}${path}`];
  if (protocol === 'tls') names.push(`tls/${host}`);
  const automaticName = host === undefined ? routeNameOf(route) : undefined;
  if (automaticName !== undefined) names.push(`${automaticName}${path}`);
  return names.includes(text) || (parsed.ok && formatRoute(parsed.route) === formatRoute(route));
}

/** Finds the one route that matches all arguments. */
async function findRoute(api: Api, args: readonly string[], query = {}): Promise<Route> {
  const matches = (await api.list('listRoutes', { query })).filter((route) =>
    args.every((text) => isNamedBy(route, text)),
  );
  const [route, ...others] = matches;
  if (route === undefined)
    throw new CliError(exitCodes.notFound, `no route matches '${args.join(' ')}'`, { next: 'shoal route ls' });
  if (others.length === 0) return route;
  const choices = matches.map((each) => `${each.id} for ${routeText(each)}`).join(', ');
  throw usageError(`${matches.length} routes match '${args.join(' ')}'`, `use one of their IDs: ${choices}`);
}

/** A request replaces all policies of a route, so it must fail if they have changed since they were read. */
const etagOf = (route: Route | undefined) => route?.revision && `"${route.revision}"`;

const paramsOf = ({ stack, app, id }: Route) => ({ stack, app, route: id });

/** Formats the state of a route's name. Unless it works, the records follow in the notation of a zone file. */
const domainLines = ({ state, detail, records }: DomainCheck): string[] =>
  [
    `dns: ${detail}`,
    ...(state === 'ready' || records.length === 0
      ? []
      : [
          'records to have at your DNS provider:',
          ...records.map(({ name, type, value }) => `  ${name}.  ${type}  ${value}${type === 'CNAME' ? '.' : ''}`),
        ]),
  ].map(printableLine);

/** Prints whether the route's name resolves to the mesh, and the records to create if it does not. */
async function noteDomain(session: Session, route: Route): Promise<void> {
  const { json, quiet } = session.options;
  if (json === true || quiet === true || route.state !== 'active' || routeNameOf(route) === undefined) return;
  const api = await session.api();
  // The route exists, so a failed check must not fail the command.
  const lines = await api
    .call('checkRouteDns', { params: paramsOf(route) })
    .then(domainLines, () => ['dns: not checked']);
  for (const line of lines) session.info(line);
}

async function showRoute(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const route = await findRoute(api, args, { stats: true });
  if (session.options.json === true) return session.json(route);
  session.lines(routeLines(route, session.paint));
  await noteDomain(session, route);
}

async function addRoute(
  session: Session,
  flags: RouteSettings & PolicyFlags & { readonly policyPath?: string },
  args: readonly string[],
): Promise<void> {
  const [app, text] = positionals(args);
  const params = parseApp(app);
  let request = routeRequest(text, flags);
  const api = await session.api();
  let ifMatch: string | undefined;
  if (hasPolicyFlags(flags)) {
    // The plan has the policies of the existing route, which must stay.
    const { routes } = await api.call('planRoutes', { params, body: { routes: [request] }, isSafeToRetry: true });
    const policies = await changePolicies(session, routes[0]?.options?.policies ?? [], flags.policyPath, flags);
    request = { ...request, options: { ...request.options, policies } };
    ifMatch = etagOf(routes[0]);
  } else if (flags.policyPath !== undefined) throw usageError('--policy-path needs a policy flag, such as --allow');
  const { status, body } = await api.send('addRoute', { params, body: request, ifMatch });
  if (status === 201) await waitForIngress(session, [body]);
  session.done(`route ${body.id} of ${app} ${status === 201 ? 'added' : 'updated'}`, body);
  if (session.options.json !== true) session.lines(session.options.quiet === true ? [body.id] : body.urls);
  printWarnings(session, [body]);
  if (status === 201) notePortRoutes(session, [body]);
  await noteDomain(session, body);
  noteCertificates(session, [body]);
}

async function putPolicies(session: Session, route: Route, policies: RoutePolicy[], result: string): Promise<void> {
  const { stack, app, protocol, host, path, port, targetPort, internal } = route;
  const body = { protocol, host, path, port, targetPort, internal, options: { policies } };
  const changed = await (await session.api()).call('addRoute', {
    params: { stack, app },
    body,
    ifMatch: etagOf(route),
  });
  session.done(`policy of route ${routeText(route)} ${result}`, changed);
  printWarnings(session, [changed]);
}

async function setPolicy(
  session: Session,
  flags: PolicyFlags & PathFlag & ConfirmFlags & { readonly clear?: boolean; readonly closeBypasses?: boolean },
  args: readonly string[],
): Promise<void> {
  if (flags.closeBypasses && (flags.clear || flags.path !== undefined || hasPolicyFlags(flags)))
    throw usageError('--close-bypasses takes no rules', 'set the rules first, then run it as a command of its own');
  if (flags.closeBypasses) return closeBypasses(session, flags, args);
  if (flags.clear && hasPolicyFlags(flags)) throw usageError('--clear removes the whole policy, so it takes no rules');
  if (flags.clear) return removePolicy(session, flags, args);
  if (!hasPolicyFlags(flags))
    throw usageError('specify at least one setting, such as --allow', 'shoal route policy --help');
  const route = await findRoute(await session.api(), args);
  if (route.options === undefined)
    throw usageError(`only HTTP routes have policies, and ${routeText(route)} is not one`);
  await putPolicies(
    session,
    route,
    await changePolicies(session, route.options.policies ?? [], flags.path, flags),
    'updated',
  );
}

async function closeBypasses(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const route = await findRoute(api, args);
  const { stack, app, protocol, host, path, port, targetPort, internal } = route;
  const effect =
    `Other HTTP routes to port ${targetPort} of ${stack}/${app} get the access rules of ${routeText(route)}. ` +
    'TCP and TLS routes and fallbacks to that port are removed. If the app publishes it, the app is deployed without it.';
  await confirm(session, flags, positionals(args)[0], effect);
  const changed = await api.call('addRoute', {
    params: { stack, app },
    query: { closeBypasses: true },
    body: { protocol, host, path, port, targetPort, internal },
    ifMatch: etagOf(route),
  });
  session.done(`ways around route ${routeText(route)} closed`, changed);
  printWarnings(session, [changed]);
}

async function removePolicy(session: Session, flags: ConfirmFlags & PathFlag, args: readonly string[]): Promise<void> {
  const route = await findRoute(await session.api(), args);
  const policies = route.options?.policies ?? [];
  const policy = policies.find((each) => policyPathOf(each) === policyPathOf(flags));
  const what = `policy for ${flags.path ?? 'the whole route'}`;
  if (policy === undefined)
    throw new CliError(exitCodes.notFound, `route ${routeText(route)} has no ${what}`, {
      next: `shoal route show ${route.id}   (then name the policy with --path)`,
    });
  await confirm(session, flags, positionals(args)[0], `This removes the ${what}: ${ruleNamesOf(policy).join(', ')}.`);
  await putPolicies(
    session,
    route,
    policies.filter((each) => each !== policy),
    'removed',
  );
}

async function removeRoute(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const route = await findRoute(api, args);
  const what = `route ${routeText(route)} of ${route.stack}/${route.app}`;
  const ofApp = await api.list('listRoutes', { query: { stack: route.stack, app: route.app } });
  for (const address of addressesGuardedBy(route, ofApp))
    session.warn(`${address} takes its access rules from this route, and is open without them`);
  await confirm(session, flags, positionals(args)[0], `This removes the ${what}. Its URL stops working.`);
  await api.call('deleteRoute', { params: paramsOf(route) });
  session.done(`${what} removed`);
}
