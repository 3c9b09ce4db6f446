import { type AccessAction, accessActions } from '../../../protocol/actions.ts';
import type { Actor, Resource } from '../../catalog/core/permission.ts';
import { assertNever } from '../../lib/core/context.ts';

/** Whoever is refused is told why, under the code `forbidden`. */
export type AccessVerdict = { readonly ok: true } | { readonly ok: false; readonly detail: string };

/** What a guest may do: nothing that changes anything, and nothing that shows what others typed. */
const guestActions: ReadonlySet<AccessAction> = new Set<AccessAction>(['read', 'image.pull']);

/** The one place where access is decided. */
export function may(subject: Actor, action: AccessAction, _resource: Resource): AccessVerdict {
  switch (subject.role) {
    case 'admin':
      return { ok: true };
    case 'guest':
      if (guestActions.has(action)) return { ok: true };
      return { ok: false, detail: `${subject.id} is a guest, who may look only: ${action} needs the role admin.` };
    default:
      return assertNever(subject.role);
  }
}

/** All that somebody may do in the whole mesh. */
export const actionsOf = (subject: Actor): readonly AccessAction[] =>
  accessActions.filter((action) => may(subject, action, { type: 'mesh' }).ok);
