import { randomUUID } from 'node:crypto';
import websocket from '@fastify/websocket';
import type { FastifyReply, FastifyRequest } from 'fastify';
import Fastify from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { isLoopbackHost } from '../../../protocol/foundation/localhost.ts';
import { ALTERNATIVES_HEADER, INCOMPLETE_HEADER, REMOVED_HEADER } from '../../../protocol/foundation/member-headers.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { callAs } from '../lib/calling-team.ts';
import { DEPTH_MAX, isTooComplex, MESSAGE_VALUES_MAX } from '../lib/core/try-json.ts';
import type { Log } from '../lib/log.ts';
import type { Authenticator } from './auth.ts';
import { registerAuth } from './auth.ts';
import { changeRoutes } from './change-routes.ts';
import { onClientError } from './client-errors.ts';
import type { ConsoleFiles } from './console-routes.ts';
import { consoleRoutes } from './console-routes.ts';
import { EventStreams } from './event-stream.ts';
import { limitConnections, limitLargeBodies } from './limit-connections.ts';
import type { AccessPolicy } from './permission.ts';
import { registerPermissions } from './permission.ts';
import { errorHandler, sendProblem } from './problems.ts';
import type { Routes, ServingMember } from './route-context.ts';
import { namedSchemas } from './schemas.ts';
import type { Api, SchemaTypes } from './typed.ts';
import { acceptUploads } from './upload.ts';
import { lazyValidation } from './validation.ts';
import { illFormedError } from './validation-error.ts';

/** A client that takes longer than this to send its request is disconnected. */
const REQUEST_TIMEOUT_MS = 30_000;
/** How often the server checks for such clients. */
const TIMEOUT_CHECK_MS = 5_000;
/** The largest WebSocket message that a client may send. */
const WEBSOCKET_MESSAGE_BYTES_MAX = 64 * 1024;

declare module 'fastify' {
  interface FastifyInstance {
    /** Returns the OpenAPI 3.1 document as JSON. The same routes always produce the same text. */
    openApiText(): Promise<string>;
  }
}

const SURROGATE_ESCAPE = /\\ud[89a-f]/i;

/** What the server itself needs of the platform. */
type ServerPlatform = ServingMember & Authenticator & Pick<CatalogApi, 'watch'>;

export interface ServerOptions<P> {
  readonly platform: P;
  readonly routes: readonly Routes<P>[];
  readonly policy: AccessPolicy;
  readonly log: Log;
  /** The built console. If absent, only the API is served. */
  readonly console?: ConsoleFiles;
}

/**
 * Refuses requests that another site makes a browser send. Over plain HTTP, a foreign `Host` means DNS rebinding. Over TLS, the
 * certificate prevents that. Browsers never ask DNS for a name under `.localhost`, so it cannot be rebound.
 * A request without these headers does not come from another site's script.
 */
function checkOrigin({ headers: { host, origin }, protocol }: FastifyRequest): void {
  if (protocol !== 'https' && host !== undefined && !isLoopbackHost(host.replace(/:\d{1,5}$/, '')))
    throw new ShoalError('forbidden', msg('trust.host-not-local'));
  if (origin !== undefined && origin !== URL.parse(`${protocol}://${host}`)?.origin)
    throw new ShoalError('forbidden', msg('trust.cross-origin'));
}

/** Creates a member's HTTP server. Call `listen()` or `inject()` on it. `close()` ends all streams and connections. */
export async function createServer<P extends ServerPlatform>(options: ServerOptions<P>): Promise<Api> {
  const { platform, routes, policy, log, console = new Map() } = options;
  const app = newServer(log);
  const streams = new EventStreams(platform);
  app.addHook('preClose', async () => streams.close());
  app.addHook('onRequest', async (request, reply) => {
    setMemberHeaders(platform, reply);
    checkUrl(request);
  });
  await app.register(websocket, { options: { maxPayload: WEBSOCKET_MESSAGE_BYTES_MAX } });
  // After the WebSocket plugin's own hook, which arranges for a refused upgrade to be closed.
  app.addHook('onRequest', async (request) => checkOrigin(request));
  await registerAuth(app, platform);
  offerAlternatives(app, platform);
  markIncompleteLists(app, platform);
  registerPermissions(app, policy);
  limitConnections(app);
  limitLargeBodies(app);
  attributeCalls(app);
  app.addHook('preValidation', async (request) => normalizeInput(request));
  const addRoutes = (to: Api) => {
    for (const register of [changeRoutes, ...routes]) register(to, { platform, streams });
  };
  addRoutes(app);
  let document: Promise<string> | undefined;
  app.decorate('openApiText', () => {
    document ??= import('./openapi.ts').then(({ describeApi }) => describeApi(newServer(log), addRoutes));
    return document;
  });
  consoleRoutes(app, console);
  app.setNotFoundHandler((request, reply) =>
    sendProblem(reply, new ShoalError('not-found', msg('http.route-not-found', { method: request.method }))),
  );
  await app.ready();
  return app;
}

function newServer(log: Log): Api {
  const app: Api = Fastify({
    logger: false,
    bodyLimit: limits.apiBodyBytes,
    requestTimeout: REQUEST_TIMEOUT_MS,
    http: { connectionsCheckingInterval: TIMEOUT_CHECK_MS },
    clientErrorHandler: onClientError,
    genReqId: () => `req_${randomUUID()}`,
    routerOptions: { maxParamLength: 256 },
    schemaController: {
      compilersFactory: {
        // Response schemas are only documentation. Fields that a newer member added are passed on, not dropped.
        buildSerializer: () => () => (body: unknown) => JSON.stringify(body),
      },
    },
    frameworkErrors: (error, request, reply) => {
      errorHandler(log)(error, request, reply);
    },
  }).withTypeProvider<SchemaTypes>();
  app.setErrorHandler(errorHandler(log));
  app.setValidatorCompiler(lazyValidation(namedSchemas));
  acceptOnlyJson(app);
  acceptUploads(app);
  app.addHook('onResponse', async (request, reply) => {
    const { operationId } = request.routeOptions.schema ?? {};
    const tookMs = Math.round(reply.elapsedTime);
    log.debug({ operationId, status: reply.statusCode, tookMs, requestId: request.id }, 'API request completed');
  });
  return app;
}

/**
 * Accepts only JSON bodies of well-formed Unicode. An empty body is allowed, because some clients always send a content type.
 * URLs, headers and WebSocket messages are decoded from bytes, so only an escape in JSON can produce a lone surrogate.
 */
function acceptOnlyJson(app: Api): void {
  const parse = app.getDefaultJsonParser('error', 'error');
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, text, done) => {
    if (text === '') done(null, undefined);
    else if (isTooComplex(text.toString()))
      done(new ShoalError('too-large', msg('http.body-too-complex', { values: MESSAGE_VALUES_MAX, depth: DEPTH_MAX })));
    else
      parse(request, text.toString(), (error, body) => {
        const hasEscape = error === null && SURROGATE_ESCAPE.test(text.toString());
        done((hasEscape && illFormedError(body)) || error, body);
      });
  });
}

/** Counts the calls that a route makes to other hosts for the sender's team. */
function attributeCalls(app: Api): void {
  app.addHook('onRoute', (route) => {
    const { handler } = route;
    route.handler = function (request, reply) {
      const handle = () => handler.call(this, request, reply);
      return request.actor === undefined ? handle() : callAs(request.tenant(), handle);
    };
  });
}

/** Sets the headers that name the serving member and say how many members it sees alive. */
function setMemberHeaders(platform: ServingMember, reply: FastifyReply): void {
  const { alive, members, evicted } = platform.view();
  reply.header('x-shoal-host', platform.hostName).header('x-shoal-view', `${alive}/${members}`);
  if (evicted) reply.header(REMOVED_HEADER, 'true');
}

/** Tells a client that has signed in where it finds the mesh after this member has left. */
function offerAlternatives(app: Api, platform: ServingMember): void {
  app.addHook('onRequest', async (request, reply) => {
    const addresses = request.actor === undefined ? [] : platform.alternatives();
    if (addresses.length > 0) reply.header(ALTERNATIVES_HEADER, addresses.join(','));
  });
}

/** A list leaves out what depends on an unreadable record, which must not look as if it were gone. */
function markIncompleteLists(app: Api, platform: ServingMember): void {
  app.addHook('onSend', (request, reply, payload, done) => {
    const isList = reply.statusCode === 200 && request.routeOptions.schema?.operationId?.startsWith('list');
    if (isList && request.actor !== undefined && platform.hasUnreadableRecords())
      reply.header(INCOMPLETE_HEADER, 'true');
    done(null, payload);
  });
}

function checkUrl(request: FastifyRequest): void {
  if (request.url.length > limits.apiUrlBytes) {
    throw new ShoalError('too-large', msg('http.url-too-long', { max: limits.apiUrlBytes }));
  }
}

/** Converts integer query parameters from text, and treats a missing body as `{}`. Ajv's own coercion is off. */
function normalizeInput(request: FastifyRequest): void {
  const query = request.query as Record<string, unknown>;
  const { properties = {} } = (request.routeOptions.schema?.querystring ?? {}) as { properties?: Properties };
  for (const [name, value] of Object.entries(query)) {
    const isNumber = Object.hasOwn(properties, name) && properties[name]?.type === 'integer';
    if (isNumber && /^-?\d{1,15}$/.test(String(value))) query[name] = Number(value);
  }
  if (request.method !== 'GET') request.body ??= {};
}

type Properties = Readonly<Record<string, { readonly type?: string }>>;
