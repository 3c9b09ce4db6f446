import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  Ingress,
  IngressChange,
  Route,
  RouteId,
  RoutePlan,
  RoutePlanRequest,
  type RouteRecord,
  RouteRequest,
  RouteSignIn,
  RouteSignInRequest,
} from '../../../protocol/schemas/traffic/route.ts';
import { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { IngressPlatform } from './api.ts';

const path = '/v1/stacks/:stack/apps/:app/routes';
const appParams = Type.Object({ stack: Name, app: AppName });
const routeParams = Type.Object({ ...appParams.properties, route: RouteId });
const tags = ['ingress'];
const portsFlag = flag('Also check that a running replica listens on the port of each route. This takes up to 1.5 s.');

/** Registers the API of the apps' routes and of the ingress settings. */
export const ingressRoutes: Routes<IngressPlatform> = (app, { platform }) => {
  app.get(
    '/v1/routes',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listRoutes',
        description: 'Lists routes with their URLs and endpoints.',
        tags,
        querystring: query({
          ...pageQuery,
          stack: Type.Optional(Name),
          app: Type.Optional(AppName),
          failing: flag('List only the routes that have a `problem`.'),
          ports: portsFlag,
          stats: flag('Also ask every host for the recent traffic and the breaker states. This takes up to 1.5 s.'),
        }),
        response: responses({ 200: pageOf(Route) }),
      },
    },
    async (request) => {
      const { failing, ports, stats } = request.query;
      const routes = inReadableStacks(
        request,
        platform.ingress.routes({ ...request.query, isFailing: failing === 'true' }),
      );
      const page = pageOfItems(routes, (route) => `${route.stack}/${route.app}/${route.id}`, request.query);
      const items = ports === 'true' ? await platform.ingress.withPortWarnings(page.items) : page.items;
      return { ...page, items: [...(stats === 'true' ? await platform.ingress.withStats(items) : items)] };
    },
  );

  app.get(
    `${path}/:route`,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getRoute',
        description: 'Returns a route with its recent traffic and breaker states.',
        tags,
        params: routeParams,
        response: responses({ 200: ref(Route) }),
      },
    },
    async ({ params }) => {
      const found = platform.ingress.routes(params).filter(({ id }) => id === params.route);
      const [route] = await platform.ingress.withStats(found);
      if (route !== undefined) return route;
      throw new ShoalError(
        'not-found',
        msg('ingress.route-not-found', { route: params.route, app: `${params.stack}/${params.app}` }),
      );
    },
  );

  app.get(
    '/v1/stacks/:stack/apps/:app/listening-ports',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getListeningPorts',
        description: 'Returns the TCP ports on which a ready replica listens, or none if no replica responds.',
        tags,
        params: appParams,
        response: responses({ 200: ListeningPorts }),
      },
    },
    ({ params }) => platform.ingress.listeningPortsOf(params),
  );

  app.post(
    path,
    {
      config: requires('route.put', 'app'),
      schema: {
        operationId: 'addRoute',
        description: "Adds a route, or updates the app's route with the same address. No container is restarted.",
        tags,
        params: appParams,
        body: ref(RouteRequest),
        response: responses({ 200: ref(Route), 201: ref(Route) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'route.put',
        ...request.params,
        ...request.body,
      });
      return reply.code(isNew ? 201 : 200).send(platform.ingress.describe(body as RouteRecord));
    },
  );

  app.post(
    `${path}/plan`,
    {
      config: requires('route.put', 'app'),
      schema: {
        operationId: 'planRoutes',
        description:
          'Validates routes and returns them as they would be added. Nothing is changed, and the app need not exist.',
        tags,
        params: appParams,
        querystring: query({ ports: portsFlag }),
        body: ref(RoutePlanRequest),
        response: responses({ 200: ref(RoutePlan) }),
      },
    },
    async (request) => {
      const plan = await platform.ingress.plan(
        request.params.stack,
        request.params.app,
        request.body,
        actorOf(request),
      );
      return request.query.ports === 'true'
        ? { ...plan, routes: await platform.ingress.withPortWarnings(plan.routes) }
        : plan;
    },
  );

  app.post(
    `${path}/:route/sign-in`,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'signInToRoute',
        summary: 'Sign in to a route',
        description:
          "Returns the URL that gives a browser the cookie of a route that is only for the app's team. The cookie gives no right in this API.",
        tags,
        params: routeParams,
        body: ref(RouteSignInRequest),
        response: responses({ 200: ref(RouteSignIn) }),
      },
    },
    (request) => ({ url: platform.ingress.signInUrl(request.params, request.body, actorOf(request)) }),
  );

  app.delete(
    `${path}/:route`,
    {
      config: requires('route.delete', 'app'),
      schema: { operationId: 'deleteRoute', tags, params: routeParams, response: responses({ 204: Type.Null() }) },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'route.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/ingress',
    {
      config: requires('read', 'host'),
      schema: {
        operationId: 'getIngress',
        summary: 'Get the ingress settings and status',
        description: 'Returns the ingress settings and the state of the proxy on each host. This takes up to 1.5 s.',
        tags,
        response: responses({ 200: ref(Ingress) }),
      },
    },
    () => platform.ingress.status(),
  );

  app.put(
    '/v1/ingress',
    {
      config: requires('ingress.set', 'mesh'),
      schema: {
        operationId: 'setIngress',
        summary: 'Change the ingress settings',
        description:
          'Sets the domain of routes without a name, the hosts that serve HTTP routes, or the proxies in front of them.',
        tags,
        body: ref(IngressChange),
        response: responses({ 200: ref(Ingress) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'ingress.set', ...request.body });
      return platform.ingress.status();
    },
  );
};
