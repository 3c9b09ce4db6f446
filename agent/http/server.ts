import { randomUUID } from 'node:crypto';
import swagger from '@fastify/swagger';
import websocket from '@fastify/websocket';
import Fastify, { type FastifyReply, type FastifyRequest } from 'fastify';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { Authorize } from '../catalog/core/permission.ts';
import type { Log } from '../lib/log.ts';
import { type Authenticator, registerAuth } from './auth.ts';
import { changeRoutes } from './change-routes.ts';
import { onClientError } from './client-errors.ts';
import { type ConsoleFiles, consoleRoutes } from './console-routes.ts';
import { EventStreams } from './event-stream.ts';
import { openApiOptions } from './openapi.ts';
import { errorHandler, sendProblem } from './problems.ts';
import type { Routes, ServingMember } from './route-context.ts';
import { namedSchemas } from './schemas.ts';
import type { Api, SchemaTypes } from './typed.ts';
import { lazyValidation } from './validation.ts';

/** A client that sends its request more slowly than this is cut off. Milliseconds. */
const REQUEST_MS = 30_000;
/** How often slow clients are looked for. Milliseconds. */
const LOOK_MS = 5_000;
/** The largest WebSocket message that a client may send. */
const WEBSOCKET_MESSAGE_BYTES_MAX = 64 * 1024;

/** What the server itself needs of the platform. */
type ServerPlatform = ServingMember & Authenticator & Pick<CatalogApi, 'watch'>;

export interface ServerOptions<P> {
  readonly platform: P;
  readonly routes: readonly Routes<P>[];
  readonly authorize: Authorize;
  readonly log: Log;
  /** The built console; absent: the API alone. */
  readonly console?: ConsoleFiles;
}

/** The HTTP API of one member: `listen()` on it, or `inject()` requests into it; `close()` ends streams and connections. */
export async function createServer<P extends ServerPlatform>(options: ServerOptions<P>): Promise<Api> {
  const { platform, routes, authorize, log, console = new Map() } = options;
  const app = newServer(log);
  const streams = new EventStreams(platform);
  app.addHook('preClose', async () => streams.close());
  app.addHook('onRequest', async (request, reply) => {
    markAnswer(platform, reply);
    checkUrl(request);
  });
  await app.register(websocket, { options: { maxPayload: WEBSOCKET_MESSAGE_BYTES_MAX } });
  await registerAuth(app, platform, authorize);
  app.addHook('preValidation', async (request) => readLoosely(request));
  await app.register(swagger, openApiOptions);
  for (const register of [changeRoutes, ...routes]) register(app, { platform, streams });
  for (const schema of namedSchemas()) app.addSchema(schema);
  consoleRoutes(app, console);
  app.setNotFoundHandler((request, reply) =>
    sendProblem(
      reply,
      new ShoalError('not-found', `There is no ${request.method} at this path; /v1/openapi.json lists all.`),
    ),
  );
  await app.ready();
  return app;
}

function newServer(log: Log): Api {
  const app: Api = Fastify({
    logger: false,
    bodyLimit: limits.apiBodyBytes,
    requestTimeout: REQUEST_MS,
    http: { connectionsCheckingInterval: LOOK_MS },
    clientErrorHandler: onClientError,
    genReqId: () => `req_${randomUUID()}`,
    routerOptions: { maxParamLength: 256 },
    frameworkErrors: (error, request, reply) => {
      errorHandler(log)(error, request, reply);
    },
  }).withTypeProvider<SchemaTypes>();
  app.server.maxConnections = limits.apiConnections;
  app.setErrorHandler(errorHandler(log));
  app.setValidatorCompiler(lazyValidation(() => app.getSchemas()));
  // Schemas of answers document; what a newer member added is passed on, not dropped.
  app.setSerializerCompiler(() => (answer) => JSON.stringify(answer));
  acceptOnlyJson(app);
  app.addHook('onResponse', async (request, reply) => {
    const { operationId } = request.routeOptions.schema ?? {};
    const tookMs = Math.round(reply.elapsedTime);
    log.debug({ operationId, status: reply.statusCode, tookMs, requestId: request.id }, 'answered an API request');
  });
  return app;
}

/** Clients that always send a content type may leave the body empty where none is needed. */
function acceptOnlyJson(app: Api): void {
  const parse = app.getDefaultJsonParser('error', 'error');
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, text, done) => {
    if (text === '') done(null, undefined);
    else parse(request, text.toString(), done);
  });
}

/** Says on every answer whose view of the mesh it is: the member, and how many of how many members it sees alive. */
function markAnswer(platform: ServingMember, reply: FastifyReply): void {
  const { alive, members } = platform.view();
  reply.header('x-shoal-host', platform.hostName).header('x-shoal-view', `${alive}/${members}`);
}

function checkUrl(request: FastifyRequest): void {
  if (request.url.length > limits.apiUrlBytes) {
    throw new ShoalError('too-large', `The URL is longer than ${limits.apiUrlBytes} characters.`);
  }
}

/** What schemas can't say: whole numbers in queries are text on the wire, and a missing body is an empty one. */
function readLoosely(request: FastifyRequest): void {
  const query = request.query as Record<string, unknown>;
  const { properties = {} } = (request.routeOptions.schema?.querystring ?? {}) as { properties?: Properties };
  for (const [name, value] of Object.entries(query)) {
    const isNumber = Object.hasOwn(properties, name) && properties[name]?.type === 'integer';
    if (isNumber && /^-?\d{1,15}$/.test(String(value))) query[name] = Number(value);
  }
  if (request.method !== 'GET') request.body ??= {};
}

type Properties = Readonly<Record<string, { readonly type?: string }>>;
