import Type from 'typebox';
import { ROLE_PATTERN } from '../../foundation/names.ts';
import { limits } from '../../limits.ts';

export const RoleName = Type.String({ pattern: ROLE_PATTERN, description: 'A replica role, such as `primary`.' });

const order = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

/** Says that a container passes the check of a role. */
export const HeldRole = Type.Object({
  name: RoleName,
  /** Present if several replicas may have the role. */
  isShared: Type.Optional(Type.Boolean()),
  /** When the check began to pass, but later than that of every other holder that its host knew of. The lowest one wins. */
  sinceMs: order,
  /** Present if the check has passed during a conflict: the highest `sinceMs` of the others. */
  confirmedMs: Type.Optional(order),
  /** Present if the last check failed, or the agent has restarted since. */
  isInDoubt: Type.Optional(Type.Boolean()),
  /** Present if another replica had the role earlier, and gets its traffic. */
  isOutranked: Type.Optional(Type.Boolean()),
});
export type HeldRole = Type.Static<typeof HeldRole>;

export const HeldRoles = Type.Array(HeldRole, { maxItems: limits.roles });
