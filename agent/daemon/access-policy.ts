import { ShoalError } from '../../protocol/errors.ts';
import { textMaskOf } from '../../protocol/foundation/mask-text.ts';
import { guestView, HIDDEN, hideConfig, maskTexts } from '../foundation/access/core/hide-config.ts';
import { maskQuotedOutput } from '../foundation/access/core/mask-output.ts';
import { roleAllows } from '../foundation/access/core/roles.ts';
import { type Actor, appResource, type Resource } from '../foundation/catalog/core/permission.ts';
import type { AccessPolicy } from '../foundation/http/permission.ts';
import { resourceOfOperation } from '../foundation/operations/resource-of-operation.ts';
import type { Platform } from './modules.ts';

/** Connects the access rules to the HTTP API. A container or an operation has the permissions of what it belongs to. */
export function accessPolicyOf(
  platform: Pick<Platform, 'access' | 'container' | 'operation' | 'host' | 'stacks'>,
): AccessPolicy {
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
  const maskOf = (stack: string): ((text: string) => string) => {
    try {
      return textMaskOf(platform.stacks.knownValues(stack));
    } catch (error) {
      // This member cannot decrypt the stack's values yet.
      if (error instanceof ShoalError) return () => HIDDEN;
      throw error;
    }
  };
  return {
    may: (actor, action, resource) => platform.access.may(actor, action, resolve(actor, resource)),
    authorize: (actor, action, resource) => platform.access.authorize(actor, action, resolve(actor, resource)),
    tenantOf: (actor) => platform.access.tenantOf(actor),
    visibleTo(actor, body, { action, resource }, hasStackFilter) {
      // Any other request is refused to a guest. It may also be about a stack that does not belong to the sender's team yet.
      if (!roleAllows('guest', action)) return body;
      if (platform.access.may(actor, 'config.read', { type: 'mesh' })) return body;
      const mayRead = (stack: string) => platform.access.may(actor, 'config.read', { type: 'stack', stack });
      const subject = parentOf(resource) ?? resource;
      const stack = 'stack' in subject ? subject.stack : undefined;
      if (stack !== undefined && !mayRead(stack)) return guestView(body);
      if (stack !== undefined && !hasStackFilter) return body;
      return hideConfig(body, { mayRead, isMeshGuest: actor.role !== 'member' });
    },
    present: (body, hasInternals) => maskQuotedOutput(platform.stacks.present(body, hasInternals), maskOf),
    maskFor(actor, resource) {
      const subject = parentOf(resource) ?? resource;
      if (!('stack' in subject && subject.stack && platform.access.may(actor, 'read', subject))) return undefined;
      const mask = textMaskOf(platform.stacks.knownValues(subject.stack));
      return (body) => maskTexts(body, mask);
    },
    textMaskOf: maskOf,
  };
}
