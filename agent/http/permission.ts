import type { FastifyRequest } from 'fastify';
import type { AccessAction } from '../../protocol/actions.ts';
import { namespaceOf } from '../../protocol/image-reference.ts';
import type { Resource, ResourceType } from '../catalog/core/permission.ts';

/** What a caller needs in order to use a route. `public` routes need no API token. */
export type RoutePermission = { readonly action: AccessAction; readonly resource: ResourceType } | 'public';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Required on every route: the server does not start otherwise. */
    permission?: RoutePermission;
  }
}

/** Returns the `config` of a route that needs permission for `action` on a resource of the given type. */
export const requires = (action: AccessAction, resource: ResourceType) => ({ permission: { action, resource } });

/** The `config` of a route that needs no API token. */
export const publicRoute = { permission: 'public' } as const;

/** Identifies the resource of a request from its path parameters, or from its query filters. */
export function resourceOf(type: ResourceType, request: FastifyRequest): Resource {
  const ids: Readonly<Record<string, string | undefined>> = { ...Object(request.query), ...Object(request.params) };
  switch (type) {
    case 'mesh':
      return { type };
    case 'app':
      return { type, group: ids.group, app: ids.app };
    case 'host':
      return { type, host: ids.host ?? ids.member };
    case 'namespace':
      return { type, namespace: ids.repository === undefined ? ids.namespace : namespaceOf(ids.repository) };
    default:
      return { type, [type]: ids[type] };
  }
}
