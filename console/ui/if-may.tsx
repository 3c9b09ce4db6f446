import type { ComponentChildren } from 'preact';
import type { AccessAction } from '../../protocol/actions.ts';
import { may, me } from '../store/rights.ts';

interface Props {
  readonly does: AccessAction;
  readonly children: ComponentChildren;
  /** Rendered instead if the user lacks the permission, once the permissions are loaded. */
  readonly otherwise?: ComponentChildren;
}

/** Renders its children only if the signed-in user may perform the action. */
export const IfMay = ({ does, children, otherwise }: Props) => (
  <>{may(does) ? children : me.value !== undefined && otherwise}</>
);
