import { randomUUID } from 'node:crypto';
import swagger from '@fastify/swagger';
import websocket from '@fastify/websocket';
import Fastify, { type FastifyReply, type FastifyRequest } from 'fastify';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import { credentialRoutes } from '../access/routes.ts';
import { appRoutes } from '../apps/routes/apps.ts';
import { capacityRoutes } from '../apps/routes/capacity.ts';
import { deploymentRoutes } from '../apps/routes/deployments.ts';
import { drainRoutes } from '../apps/routes/drains.ts';
import { fileRoutes } from '../apps/routes/files.ts';
import { groupRoutes } from '../apps/routes/groups.ts';
import { rolloutRoutes } from '../apps/routes/rollouts.ts';
import { versionRoutes } from '../apps/routes/versions.ts';
import type { Platform } from '../daemon/platform.ts';
import { eventRoutes } from '../events/routes.ts';
import { clusterRoutes } from '../hosts/routes/clusters.ts';
import { hostRoutes } from '../hosts/routes/hosts.ts';
import { memberRoutes } from '../hosts/routes/members.ts';
import { meshRoutes } from '../hosts/routes/mesh.ts';
import { tokenRoutes } from '../hosts/routes/tokens.ts';
import { imageSettingsRoutes } from '../images/routes/image-settings.ts';
import { imageWorkRoutes } from '../images/routes/image-work.ts';
import { imageRoutes } from '../images/routes/images.ts';
import { namespaceRoutes } from '../images/routes/namespaces.ts';
import { repositoryRoutes } from '../images/routes/repositories.ts';
import { transferRoutes } from '../images/routes/transfers.ts';
import { upstreamRoutes } from '../images/routes/upstreams.ts';
import type { Log } from '../lib/log.ts';
import { logForwardRoutes } from '../logs/routes/log-forwards.ts';
import { logRoutes } from '../logs/routes/logs.ts';
import { usageRoutes } from '../metrics/routes.ts';
import { operationRoutes } from '../operations/routes.ts';
import { containerRoutes } from '../runtime/routes.ts';
import { recordingRoutes } from '../terminal/routes/recordings.ts';
import { shellRoutes } from '../terminal/routes/shells.ts';
import { MESSAGE_BYTES_MAX } from '../terminal/shell-socket.ts';
import { registerAuth } from './auth.ts';
import { changeRoutes } from './change-routes.ts';
import { onClientError } from './client-errors.ts';
import { type ConsoleFiles, consoleRoutes } from './console-routes.ts';
import { EventStreams } from './event-stream.ts';
import { openApiOptions } from './openapi.ts';
import { errorHandler, sendProblem } from './problems.ts';
import type { Routes } from './route-context.ts';
import { namedSchemas } from './schemas.ts';
import type { Api, SchemaTypes } from './typed.ts';
import { lazyValidation } from './validation.ts';

/** The nouns in the order of the OpenAPI document. */
const nouns: readonly Routes[] = [
  meshRoutes,
  changeRoutes,
  groupRoutes,
  appRoutes,
  versionRoutes,
  fileRoutes,
  deploymentRoutes,
  containerRoutes,
  logRoutes,
  logForwardRoutes,
  shellRoutes,
  recordingRoutes,
  usageRoutes,
  operationRoutes,
  clusterRoutes,
  hostRoutes,
  capacityRoutes,
  drainRoutes,
  rolloutRoutes,
  memberRoutes,
  tokenRoutes,
  credentialRoutes,
  eventRoutes,
  repositoryRoutes,
  imageRoutes,
  imageWorkRoutes,
  transferRoutes,
  imageSettingsRoutes,
  namespaceRoutes,
  upstreamRoutes,
];

/** A client that sends its request more slowly than this is cut off. Milliseconds. */
const REQUEST_MS = 30_000;
/** How often slow clients are looked for. Milliseconds. */
const LOOK_MS = 5_000;

export interface ApiOptions {
  readonly platform: Platform;
  readonly log: Log;
  /** The built console; absent: the API alone. */
  readonly console?: ConsoleFiles;
}

/** The HTTP API of one member: `listen()` on it, or `inject()` requests into it; `close()` ends streams and connections. */
export async function createApi({ platform, log, console = new Map() }: ApiOptions): Promise<Api> {
  const app = newServer(log);
  const streams = new EventStreams(platform);
  app.addHook('preClose', async () => streams.close());
  app.addHook('onRequest', async (request, reply) => {
    markAnswer(platform, reply);
    checkUrl(request);
  });
  await app.register(websocket, { options: { maxPayload: MESSAGE_BYTES_MAX } });
  await registerAuth(app, platform);
  app.addHook('preValidation', async (request) => readLoosely(request));
  for (const schema of namedSchemas) app.addSchema(schema);
  await app.register(swagger, openApiOptions);
  for (const routes of nouns) routes(app, { platform, streams });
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
function markAnswer(platform: Platform, reply: FastifyReply): void {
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
