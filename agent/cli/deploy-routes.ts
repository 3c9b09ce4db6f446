import { setTimeout as delay } from 'node:timers/promises';
import { exitCodes } from '../../protocol/errors.ts';
import type { Route, RouteRequest } from '../../protocol/schemas/traffic/route.ts';
import { isAwaitedRoute, keepsContainers, redirectedRoutes } from '../../protocol/traffic/route-ports.ts';
import { formatRoute } from '../../protocol/traffic/route-syntax.ts';
import { CliError } from './cli-error.ts';
import type { Api, ApiResult } from './client/api.ts';
import type { AppName } from './parse/values.ts';
import { notePortRoutes } from './route-warnings.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';

const INGRESS_POLL_MS = 200;
const INGRESS_POLLS = 50;

/** Returns undefined in place of an API error, for a request that the command can do without. */
const orNothing = <T>(response: Promise<T>): Promise<T | undefined> =>
  response.catch((error: unknown) => {
    if (error instanceof CliError) return undefined;
    throw error;
  });

/** Lists routes with their `portWarning`. */
export const listWithPorts = async (api: Api, query: Partial<AppName>): Promise<readonly Route[]> =>
  (await orNothing(api.list('listRoutes', { query: { ...query, ports: true } }))) ?? [];

/** Waits until the URLs of these routes accept connections. Proxies open ports 80 and 443 only for the mesh's first name. */
export async function waitForIngress(session: Session, routes: readonly Route[]): Promise<void> {
  if (routes.every(({ host }) => host === undefined)) return;
  const api = await session.api();
  for (let polls = 1; ; polls++) {
    const { hosts = [] } = (await orNothing(api.call('getIngress', { isSafeToRetry: false }))) ?? {};
    const idle = hosts.filter(({ selected, state }) => selected && state === 'idle').map(({ hostName }) => hostName);
    if (idle.length === 0) return;
    if (polls === INGRESS_POLLS)
      return session.info(
        printableLine(`warning: ${idle.join(', ')} cannot serve the route yet. See: shoal route hosts`),
      );
    await delay(INGRESS_POLL_MS, undefined, { signal: session.signal });
  }
}

export function warnOfClosedPorts(session: Session, routes: readonly Route[]): void {
  for (const { portWarning } of routes)
    if (portWarning) session.info(session.paint('busy', `warning: ${printableLine(portWarning.detail)}`));
}

/**
 * Applies the routes of one deploy, so that a deploy that fails leaves the app reachable as it was. A new route is added at once,
 * and removed if the deploy fails. A name keeps its old port, and a route its old role, until the deploy has succeeded.
 */
export class DeployRoutes {
  /** The first refusal. The deploy runs whether or not its routes can be added. */
  failure: CliError | undefined;
  readonly #session: Session;
  readonly #name: AppName;
  readonly #added: Route[] = [];
  readonly #postponed: RouteRequest[] = [];

  constructor(session: Session, name: AppName) {
    this.#session = session;
    this.#name = name;
  }

  /**
   * @param planned the result of `planRoutes` for these requests
   * @throws CliError if the deploy keeps the running containers, and they do not listen on a port
   */
  async begin(requests: readonly RouteRequest[], planned: readonly Route[], response: ApiResult, isWatched: boolean) {
    if (requests.length === 0) return;
    const api = await this.#session.api();
    if (keepsContainers(Object(response.body))) await this.#refuseClosedPorts(api, requests);
    const existing = await orNothing(api.list('listRoutes', { query: this.#name }));
    if (!isWatched) this.#warnOfLastingChanges(redirectedRoutes(planned, existing ?? []));
    if (existing !== undefined)
      notePortRoutes(
        this.#session,
        planned.filter(({ id }) => !existing.some((old) => old.id === id)),
      );
    const before = isWatched ? existing : undefined;
    for (const [index, request] of requests.entries()) {
      const old = before?.find(({ id }) => id === planned[index]?.id);
      const isMoved = old?.host !== undefined && old.targetPort !== request.targetPort;
      // The running containers may not have the check of a new role.
      const { role, ...withoutRole } = request;
      const hasNewRole = old !== undefined && Boolean(role) && role !== old.role;
      if (isMoved || hasNewRole) this.#postponed.push(request);
      const now = hasNewRole ? withoutRole : request;
      const route = await this.#put(isMoved ? { ...now, targetPort: old.targetPort } : now);
      if (route !== undefined && before !== undefined && old === undefined) this.#added.push(route);
    }
  }

  async finish(): Promise<void> {
    for (const request of this.#postponed) await this.#put(request);
  }

  /** Call it if watching the deploy ended with an error. The deploy may still be running. */
  async abandon(operationId: string | undefined): Promise<void> {
    const session = this.#session;
    const params = this.#name;
    for (const request of this.#postponed) {
      const command = `shoal route add ${params.stack}/${params.app} ${formatRoute({ protocol: 'http', ...request })}`;
      if (request.role) session.info(`a route stays as it was; to change it: ${command} --role ${request.role}`);
      else session.info(`the route for ${request.host} keeps its port; to change it: ${command}`);
    }
    if (this.#added.length === 0 || operationId === undefined || session.signal.aborted) return;
    const api = await session.api();
    const operation = await orNothing(api.call('getOperation', { params: { operation: operationId } }));
    if (operation?.state !== 'failed') return;
    for (const route of this.#added) {
      const removed = await orNothing(api.send('deleteRoute', { params: { ...params, route: route.id } }));
      if (removed !== undefined) session.info(`removed the new route ${formatRoute(route)} again`);
    }
  }

  #warnOfLastingChanges(routes: readonly Route[]): void {
    if (routes.length === 0) return;
    const names = routes.map((route) => formatRoute(route)).join(', ');
    this.#session.info(
      printableLine(`warning: with --detach, these routes apply at once, and stay if the deploy fails: ${names}`),
    );
  }

  async #refuseClosedPorts(api: Api, requests: readonly RouteRequest[]): Promise<void> {
    const request = {
      params: this.#name,
      query: { ports: true },
      body: { routes: [...requests] },
      isSafeToRetry: true,
    };
    const { routes = [] } = (await orNothing(api.call('planRoutes', request))) ?? {};
    const [closed] = routes.flatMap((route) => (isAwaitedRoute(route, true) && route.portWarning) || []);
    if (closed === undefined) return;
    throw new CliError(exitCodes.failed, `no route was changed: ${closed.detail}`, {
      next: 'correct the port of the route, and deploy again',
    });
  }

  async #put(body: RouteRequest): Promise<Route | undefined> {
    const api = await this.#session.api();
    return api.call('addRoute', { params: this.#name, body }).catch((error: unknown) => {
      if (!(error instanceof CliError)) throw error;
      this.failure ??= error;
      return undefined;
    });
  }
}
