import type { ComponentChildren } from 'preact';
import type { AccessAction } from '../../protocol/foundation/actions.ts';
import { can, me } from '../store/permissions.ts';

interface Props {
  readonly permission: AccessAction;
  readonly children: ComponentChildren;
  /** Rendered instead if the user lacks the permission, once the permissions are loaded. */
  readonly fallback?: ComponentChildren;
}

/** Renders its children only if the signed-in user may perform the action. */
export const IfAllowed = ({ permission, children, fallback }: Props) => (
  <>{can(permission) ? children : me.value !== undefined && fallback}</>
);
