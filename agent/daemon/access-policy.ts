import { hideConfig } from '../foundation/access/core/hide-config.ts';
import { type Actor, appResource, type Resource } from '../foundation/catalog/core/permission.ts';
import type { AccessPolicy } from '../foundation/http/permission.ts';
import { resourceOfOperation } from '../foundation/operations/resource-of-operation.ts';
import type { Platform } from './modules.ts';

/** Connects the access rules to the HTTP API. A container or an operation has the permissions of what it belongs to. */
export function accessPolicyOf(platform: Pick<Platform, 'access' | 'container' | 'operation' | 'host'>): AccessPolicy {
  const parentOf = (resource: Resource): Resource | undefined => {
    if (resource.type === 'container' && resource.container !== undefined) {
      const container = platform.container(resource.container);
      return container && appResource(container);
    }
    if (resource.type === 'host' && resource.host !== undefined)
      return { type: 'host', host: platform.host(resource.host)?.id };
    if (resource.type !== 'operation' || resource.operation === undefined) return undefined;
    const operation = platform.operation(resource.operation);
    return operation && resourceOfOperation(operation);
  };
  // A parent that the actor may not see is not used, so that the error does not name it.
  const resolve = (actor: Actor, resource: Resource): Resource => {
    const parent = actor.teams?.length ? parentOf(resource) : undefined;
    return parent !== undefined && platform.access.may(actor, 'read', parent) ? parent : resource;
  };
  return {
    may: (actor, action, resource) => platform.access.may(actor, action, resolve(actor, resource)),
    authorize: (actor, action, resource) => platform.access.authorize(actor, action, resolve(actor, resource)),
    tenantOf: (actor) => platform.access.tenantOf(actor),
    visibleTo(actor, body, resource) {
      if (platform.access.may(actor, 'config.read', { type: 'mesh' })) return body;
      const mayRead = (stack: string) => platform.access.may(actor, 'config.read', { type: 'stack', stack });
      return hideConfig(body, mayRead, 'stack' in resource && resource.stack !== undefined && mayRead(resource.stack));
    },
  };
}
