import type { AccessAction } from '../../../protocol/actions.ts';
import type { Role } from '../../../protocol/schemas/credential.ts';

/** The authenticated sender of a request. */
export interface Actor {
  readonly id: string;
  readonly role: Role;
  /** Revision of the actor's credential. A credential that is recreated under the same name has a different one. */
  readonly revision?: string;
}

/**
 * What an action is performed on. An identifier is absent when the action concerns a whole collection, as a list does.
 * Mesh-wide objects, such as tokens and settings, are the resource `mesh`.
 */
export type Resource =
  | { readonly type: 'mesh' }
  | { readonly type: 'group'; readonly group?: string | undefined }
  | { readonly type: 'app'; readonly group?: string | undefined; readonly app?: string | undefined }
  | { readonly type: 'container'; readonly container?: string | undefined }
  | { readonly type: 'operation'; readonly operation?: string | undefined }
  | { readonly type: 'cluster'; readonly cluster?: string | undefined }
  | { readonly type: 'host'; readonly host?: string | undefined }
  | { readonly type: 'namespace'; readonly namespace?: string | undefined };

export type ResourceType = Resource['type'];

/** Checks a permission. @throws ShoalError forbidden */
export type Authorize = (actor: Actor, action: AccessAction, resource: Resource) => void;

/** Removes from a response body or a stream event what the actor may not see. */
export type VisibleTo = (actor: Actor, body: unknown) => unknown;

/** Returns the resource of a mesh-wide action. */
export const meshResource = (): Resource => ({ type: 'mesh' });

/** Returns the resource of an action on one app. */
export const appResource = ({ group, app }: { readonly group: string; readonly app: string }): Resource => ({
  type: 'app',
  group,
  app,
});
