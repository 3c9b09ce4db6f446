import type { FastifyRequest } from 'fastify';
import { NAME_PATTERN } from '../../../protocol/foundation/names.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { OwnedKind } from '../../../protocol/schemas/tenancy/team.ts';
import type { AccessApi } from '../access/api.ts';
import type { HostsApi } from '../hosts/api.ts';
import { permissionOf } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import type { OperationsApi } from '../operations/api.ts';
import type { AuditApi } from './api.ts';
import { detailsOf } from './core/attempt.ts';

/** Reads that are recorded like changes, because they download sensitive data. */
const downloads: ReadonlySet<string> = new Set([
  'downloadBackupFile',
  'getFile',
  'getStackValues',
  'downloadContainerFiles',
  'dumpDatabase',
  'getDatabaseConnection',
  'exportAudit',
  'downloadBackup',
]);
/** A restricted actor polls while it waits, so repeats of a read are recorded once in this time. */
const REPEAT_MS = 60_000;
const teamName = new RegExp(NAME_PATTERN);

type Platform = AuditApi & AccessApi & HostsApi & OperationsApi;

/** What earlier hooks found out about a request. */
interface Notes {
  readonly source?: string;
  /** The owners before the request, which may delete or transfer its resource. */
  readonly teams?: readonly string[];
  readonly details?: readonly string[];
  readonly response?: unknown;
}

/** Records every change, sensitive download, denied request and request of a restricted actor, on all routes of the server. */
export const recordRequests: Routes<Platform> = (app, { platform }) => {
  const notes = new WeakMap<FastifyRequest, Notes>();
  const isRepeat = createRepeatFilter();
  app.addHook('preHandler', async (request) => {
    if (!isAlwaysRecorded(request)) return;
    const details = detailsOf(fieldsOf(request));
    notes.set(request, { source: request.ip, teams: teamsOf(request, platform), details });
  });
  app.addHook('preSerialization', async (request, reply, response) => {
    if (reply.statusCode >= 400 || notes.has(request)) notes.set(request, { ...notes.get(request), response });
    return response;
  });
  // Unlike `onResponse`, this hook also runs if the client has disconnected, and before a download starts.
  app.addHook('onSend', (request, { statusCode }, _payload, done) => {
    const { source = request.ip, teams = [], details = [], response } = notes.get(request) ?? {};
    const { code, codedDetail, id, user }: Partial<Problem> & { id?: unknown; user?: string } = Object(response);
    const isFailed = statusCode >= 400;
    const isDenied =
      statusCode === 401 ||
      statusCode === 403 ||
      (statusCode === 429 && request.actor === undefined) ||
      codedDetail?.code === 'access.not-found';
    const { restriction, approvedNeeds = [] } = request.actor ?? {};
    const isRestricted = restriction !== undefined && (isFailed || !isRepeat(request));
    if (isDenied || isAlwaysRecorded(request) || isRestricted) {
      platform.audit.record({
        // A sign-in has no actor yet, but its response names the user.
        actor: request.actor?.id ?? user,
        source,
        action: request.routeOptions.schema?.operationId ?? request.method,
        target: pathOf(request),
        result: resultOf({ isDenied, isFailed }),
        code: isFailed ? code : undefined,
        teams: [...teams, ...teamsOf(request, platform, isFailed ? {} : fieldsOf(request))],
        details: [
          ...new Set([
            ...(restriction ? [`restriction=${restriction}`] : []),
            ...approvedNeeds.map((need) => `approved=${need}`),
            ...details,
            ...(typeof id === 'string' ? [`id=${id}`] : []),
          ]),
        ],
      });
    }
    done();
  });
};

function resultOf({ isDenied, isFailed }: { readonly isDenied: boolean; readonly isFailed: boolean }) {
  if (isDenied) return 'denied';
  return isFailed ? 'failed' : 'succeeded';
}

/** Returns a function that checks whether an actor has sent the same request lately. It forgets all of them once a minute. */
function createRepeatFilter(): (request: FastifyRequest) => boolean {
  const seen = new Set<string>();
  let clearedAtMs = 0;
  return (request) => {
    if (Math.abs(Date.now() - clearedAtMs) > REPEAT_MS) {
      seen.clear();
      clearedAtMs = Date.now();
    }
    const key = `${request.actor?.id} ${request.method} ${pathOf(request)}`;
    const isSeen = seen.has(key);
    seen.add(key);
    return isSeen;
  };
}

/** Returns the path as the router understood it, so that an unusual spelling cannot hide it. The query can contain a ticket. */
const pathOf = ({ routeOptions, params, url }: FastifyRequest): string | undefined =>
  routeOptions.url?.replace(/:(\w+)/g, (_, name) => Object(params)[name]) ?? url.split('?')[0];

const fieldsOf = (request: FastifyRequest) => ({ ...validated(request, 'querystring'), ...validated(request, 'body') });

function isAlwaysRecorded({ method, routeOptions: { schema, url } }: FastifyRequest): boolean {
  if (method === 'GET' || method === 'HEAD') return downloads.has(schema?.operationId ?? '');
  return url !== undefined && !url.endsWith('/plan');
}

/** Returns a part of the request, if the route has a schema for it and it is not an upload. */
function validated(request: FastifyRequest, part: 'body' | 'querystring'): Readonly<Record<string, unknown>> {
  const value = Object(part === 'body' ? request.body : request.query);
  return request.routeOptions.schema?.[part] === undefined || Symbol.asyncIterator in value ? {} : value;
}

/**
 * Returns the teams that a request concerns.
 *
 * @param fields the input of a request that succeeded. It names what was created, or the team that received something.
 */
function teamsOf(
  request: FastifyRequest,
  platform: Platform,
  fields: Readonly<Record<string, unknown>> = {},
): string[] {
  if (request.actor === undefined) return [];
  const params: Readonly<Record<string, string | undefined>> = Object(request.params);
  const resource = permissionOf(request)?.resource;
  const parent = params.container
    ? platform.container(params.container)
    : params.operation && platform.operation(params.operation);
  const names: Readonly<Record<string, unknown>> = {
    [resource?.type ?? '']: fields.name,
    [params.kind ?? '']: params.name,
    ...(parent && 'stack' in parent && { stack: parent.stack }),
    ...(params.backup && { stack: Object(request.query).stack }),
    ...(params.repository && { namespace: namespaceOf(params.repository) }),
    ...params,
  };
  const kind = OwnedKind.anyOf.find((each) => typeof names[each.const] === 'string')?.const;
  return [kind && platform.access.ownerOf(kind, String(names[kind])), names.team, fields.team].filter(
    (team): team is string => typeof team === 'string' && team.length < 64 && teamName.test(team),
  );
}
