import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import type { AccessAction } from '../../../protocol/foundation/actions.ts';
import { APPROVAL_FIELD, approvalLimits } from '../../../protocol/foundation/approvals.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ApprovedNeeds } from '../../../protocol/schemas/foundation/common.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { hasInternalName } from '../../../protocol/stacks/internal-names.ts';
import type { Actor, Resource, ResourceType } from '../catalog/core/permission.ts';
import { validatorOf } from '../lib/validator-of.ts';
import { actorOf } from './command.ts';
import type { Api } from './typed.ts';

/** What a caller needs in order to use a route. `public` routes need no API token. */
export type RoutePermission = { readonly action: AccessAction; readonly resource: ResourceType } | 'public';

interface NeededPermission {
  readonly action: AccessAction;
  readonly resource: Resource;
}

type Mask = (body: unknown) => unknown;

/** Decides what an actor may do and see. The `access` module provides it. */
export interface AccessPolicy {
  may(actor: Actor, action: AccessAction, resource: Resource): boolean;
  /** @throws ShoalError forbidden, not-found */
  authorize(actor: Actor, action: AccessAction, resource: Resource): void;
  tenantOf(actor: Actor): Tenant;
  /**
   * Hides the fields of a body that the actor may not see.
   *
   * @param needed the permission of the request
   * @param hasStackFilter whether the query names a stack. That does not prove that the body has nothing of other stacks.
   */
  visibleTo(actor: Actor, body: unknown, needed: NeededPermission, hasStackFilter: boolean): unknown;
  /** Prepares a body for users. Unless `hasInternals` is set, it has no job of a release command, and no temporary stack. */
  present(body: unknown, hasInternals: boolean): unknown;
  /** Returns what hides the secrets and variables of a resource's stack in a body. Undefined if the actor sees no such stack. */
  maskFor(actor: Actor, resource: Resource): Mask | undefined;
  /** Returns what hides the secrets and variables of a stack in a text. */
  textMaskOf(stack: string): (text: string) => string;
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Checks a permission of the sender. Lists and streams filter their items with it. */
    may(action: AccessAction, resource: Resource): boolean;
    /** Requires a permission besides the route's own. @throws ShoalError forbidden, not-found */
    authorize(action: AccessAction, resource: Resource): void;
    /** Checks that the sender still has the route's permission. A transfer can take it away while a stream is open. */
    isPermitted(): boolean;
    /** Returns whose shares of a host's limits the request uses. */
    tenant(): Tenant;
    /** Returns a response body or a stream event as the sender may see it. */
    redact(body: unknown): unknown;
    /** Drops the internal items of a list before it is cut into pages, so that a short page is not spent on them. */
    listed<T>(items: readonly T[]): readonly T[];
    /** Returns what hides a stack's secrets and variables in free text. Undefined unless a restricted actor asks about one stack. */
    mask(): Mask | undefined;
    /** Returns what hides the secrets and variables of a stack in a text, for every caller. */
    textMaskOf(stack: string): (text: string) => string;
  }
  interface FastifyContextConfig {
    /** Required on every route: the server does not start otherwise. */
    permission?: RoutePermission;
    /** True if the responses also have internal stacks and jobs, because they must be complete. */
    showsInternals?: boolean;
    /** A request body for the API reference. */
    example?: unknown;
  }
}

/** Returns the `config` of a route that needs permission for `action` on a resource of the given type. */
export const requires = (action: AccessAction, resource: ResourceType) => ({ permission: { action, resource } });

/** The `config` of a route that needs no API token. */
export const publicRoute = { permission: 'public' } as const;

/** Checks the permission of every route before its input is validated, and redacts every JSON response. */
export function registerPermissions(app: Api, policy: AccessPolicy): void {
  app.decorateRequest('may', function (action, resource) {
    return this.actor !== undefined && policy.may(this.actor, action, resource);
  });
  app.decorateRequest('authorize', function (action, resource) {
    policy.authorize(actorOf(this), action, resource);
  });
  app.decorateRequest('isPermitted', function () {
    const needed = permissionOf(this);
    return needed === undefined || this.may(needed.action, needed.resource);
  });
  app.decorateRequest('tenant', function () {
    return policy.tenantOf(actorOf(this));
  });
  app.decorateRequest('redact', function (body) {
    const needed = permissionOf(this);
    if (this.actor === undefined || needed === undefined) return body;
    const visible = policy.visibleTo(this.actor, body, needed, 'stack' in filtersOf(this));
    return policy.present(visible, wantsInternals(this));
  });
  app.decorateRequest('listed', function <T>(this: FastifyRequest, items: readonly T[]) {
    return policy.present(items, wantsInternals(this)) as T[];
  });
  app.decorateRequest('mask', function () {
    const needed = permissionOf(this);
    return this.actor?.restriction && needed && policy.maskFor(this.actor, needed.resource);
  });
  app.decorateRequest('textMaskOf', (stack) => policy.textMaskOf(stack));
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.permission === undefined) throw new Error(`${method} ${url} states no permission`);
  });
  app.addHook('preValidation', async (request) => {
    const needed = permissionOf(request);
    if (needed !== undefined) request.authorize(needed.action, needed.resource);
    takeApprovals(request);
    // Such a request does more than read, for example by signing in to a protected route.
    if (request.actor?.restriction && needed?.action === 'read' && request.method !== 'GET')
      throw new ShoalError('forbidden', msg('access.restricted', { what: request.method }));
  });
  app.addHook('preSerialization', async (request, reply, body) => {
    // The response to an invalid request quotes only that request.
    const visible = reply.statusCode === 400 ? body : request.redact(body);
    return request.mask()?.(visible) ?? visible;
  });
}

/**
 * Moves the approved needs from the JSON body of a request to its actor, which takes them to every command that follows.
 *
 * @throws ShoalError forbidden, invalid-request
 */
function takeApprovals(request: FastifyRequest): void {
  const { actor, body } = request;
  if (typeof body !== 'object' || body === null || !Object.hasOwn(body, APPROVAL_FIELD)) return;
  const { [APPROVAL_FIELD]: approvedNeeds, ...rest } = body as Record<string, unknown>;
  if (!validatorOf(ApprovedNeeds).Check(approvedNeeds)) {
    const detail = msg('needs.invalid-approval', { max: approvalLimits.perStack });
    throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: `/${APPROVAL_FIELD}`, detail }] });
  }
  request.body = rest;
  if (actor === undefined || approvedNeeds.length === 0) return;
  if (actor.restriction) throw new ShoalError('forbidden', msg('access.restricted', { what: APPROVAL_FIELD }));
  if (actor.role !== 'admin') throw new ShoalError('forbidden', msg('needs.admins-only'));
  request.actor = { ...actor, approvedNeeds };
}

/** Returns the items that belong to stacks that the sender may read. */
export const inReadableStacks = <T extends { readonly stack: string }>(
  request: FastifyRequest,
  items: readonly T[],
): T[] => items.filter(({ stack }) => request.may('read', { type: 'stack', stack }));

/** Returns the permission that a request needs, or undefined for a public route or an unknown path. */
export function permissionOf(request: FastifyRequest): NeededPermission | undefined {
  const { permission } = request.routeOptions.config;
  if (permission === undefined || permission === 'public') return undefined;
  return { action: permission.action, resource: resourceOf(permission.resource, request) };
}

/** Returns the query parameters that the route declares. Any other must not change what is authorized and audited. */
function filtersOf({ query, routeOptions }: FastifyRequest): Record<string, unknown> {
  const { properties = {} } = (routeOptions.schema?.querystring ?? {}) as { properties?: object };
  return Object.fromEntries(Object.entries(Object(query)).filter(([name]) => Object.hasOwn(properties, name)));
}

/** A request that names an internal stack or job gets it. That is how clients read the output of a release command. */
function wantsInternals(request: FastifyRequest): boolean {
  const { stack, app } = { ...filtersOf(request), ...Object(request.params) };
  return request.routeOptions.config.showsInternals === true || hasInternalName(`${stack} ${app}`);
}

/** Identifies the resource of a request from its path parameters, or from its query filters. */
function resourceOf(type: ResourceType, request: FastifyRequest): Resource {
  // A repeated query parameter is an array here. Validation refuses it afterwards.
  const given = Object.entries({ ...filtersOf(request), ...Object(request.params) });
  const ids: Readonly<Record<string, string | undefined>> = Object.fromEntries(
    given.map(([name, value]) => [name, String(value)]),
  );
  switch (type) {
    case 'mesh':
    case 'self':
      return { type };
    case 'app':
      return { type, stack: ids.stack, app: ids.app };
    case 'host':
      return { type, host: ids.host ?? ids.member };
    case 'namespace':
      return { type, namespace: ids.repository === undefined ? ids.namespace : namespaceOf(ids.repository) };
    default:
      return { type, [type]: ids[type] };
  }
}
