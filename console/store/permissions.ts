import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { AccessAction } from '../../protocol/foundation/actions.ts';
import type { Me } from '../../protocol/schemas/foundation/credential.ts';
import type { Host } from '../../protocol/schemas/foundation/host.ts';
import { useItem } from './resource.ts';

/** The signed-in user, or undefined until it is loaded. */
export const me = signal<Me | undefined>(undefined);

const allowed = computed(() => me.value && new Set(me.value.actions));

/** Returns whether the signed-in user may perform the action. It is false until the permissions are loaded. */
export const can = (action: AccessAction): boolean => allowed.value?.has(action) ?? false;

/** Returns whether the user may create any of the things that the New button offers. */
export const canCreate = (): boolean => can('app.deploy') || can('stack.deploy');

/** Returns whether the user may read mesh-wide settings and state. A team member may not. */
export const canReadMesh = (): boolean => me.value !== undefined && me.value.role !== 'member';

/** Returns whether the user's permissions on hosts apply to this one. Those of a team's admin apply only to the team's own hosts. */
export const canManage = ({ worker }: Pick<Host, 'worker'>): boolean =>
  canReadMesh() || (me.value?.teams ?? []).some(({ team, role }) => team === worker?.team && role === 'admin');

/** Loads the user's permissions and keeps them up to date. */
export function usePermissions(): void {
  const { value } = useItem('getMe', { topics: ['members'] });
  useEffect(() => {
    me.value = value;
  }, [value]);
  useEffect(
    () => () => {
      me.value = undefined;
    },
    [],
  );
}
