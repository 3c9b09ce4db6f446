import { type AccessAction, accessActions } from '../../../protocol/actions.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Actor, Resource } from '../../catalog/core/permission.ts';
import { assertNever } from '../../lib/core/context.ts';

/** The result of an access check. A denial has the reason, which is returned with the error code `forbidden`. */
export type AccessVerdict = { readonly ok: true } | { readonly ok: false; readonly reason: Message };

/** The actions that a guest may perform. None of them changes anything or reveals what other users typed. */
const guestActions: ReadonlySet<AccessAction> = new Set<AccessAction>(['read', 'image.pull']);

/** Decides whether an actor may perform an action. All access checks go through this function. */
export function may(subject: Actor, action: AccessAction, _resource: Resource): AccessVerdict {
  switch (subject.role) {
    case 'admin':
      return { ok: true };
    case 'guest':
      if (guestActions.has(action)) return { ok: true };
      return { ok: false, reason: msg('access.admin-required', { action, actor: subject.id }) };
    default:
      return assertNever(subject.role);
  }
}

/** Returns the actions that an actor may perform mesh-wide. */
export const actionsOf = (subject: Actor): readonly AccessAction[] =>
  accessActions.filter((action) => may(subject, action, { type: 'mesh' }).ok);
