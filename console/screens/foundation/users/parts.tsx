import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { limits } from '../../../../protocol/limits.ts';
import type { Role } from '../../../../protocol/schemas/foundation/credential.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { me } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { userText } from '../../../text/user-text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

export const meshRoles: readonly Role[] = ['member', 'guest', 'admin'];
export const teamRoles: readonly TeamRole[] = ['guest', 'developer', 'admin'];

interface DialogButtonProps {
  readonly label: string;
  readonly tone?: 'primary' | 'danger';
  readonly children: ComponentChildren;
}

/** A button that opens its children as a dialog. */
export const DialogButton = ({ label, tone, children }: DialogButtonProps) => (
  <button type="button" class={tone} onClick={() => openDialog(() => children)}>
    {label}
  </button>
);

interface RoleFieldProps<R> {
  readonly label: string;
  readonly hint?: string;
  readonly roles: readonly R[];
  readonly value: R;
  readonly onRole: (role: R) => void;
}

export function RoleField<R extends Role | TeamRole>({ roles, onRole, ...field }: RoleFieldProps<R>) {
  const choices = roles.map((value) => ({ value, label: userText(value) }));
  return <ChoiceField {...field} choices={choices} onChoice={(value) => onRole(value as R)} />;
}

/** Returns the teams that the user can see, or only those that the user administers. */
export function useTeamChoices(isAdminNeeded: boolean) {
  const { value = [] } = useList('listTeams', { topics: ['members'], keyOf: ({ name }) => name });
  const isAdminOf = (name: string) =>
    me.value?.role === 'admin' || me.value?.teams?.some(({ team, role }) => team === name && role === 'admin');
  return value
    .filter(({ name }) => !isAdminNeeded || isAdminOf(name))
    .map(({ name }) => ({ value: name, label: name }));
}

/** Asks for a new password twice. */
export function useNewPassword() {
  const [password, setPassword] = useState('');
  const [repeated, setRepeated] = useState('');
  const min = limits.passwordLengthMin;
  const fields = (
    <>
      <TextField
        label={userText('newPassword')}
        hint={userText('passwordHint', { min })}
        isSecret
        value={password}
        onText={setPassword}
      />
      <TextField
        label={userText('repeatPassword')}
        error={password.startsWith(repeated) ? undefined : userText('mismatch')}
        isSecret
        value={repeated}
        onText={setRepeated}
      />
    </>
  );
  return { password, fields, isValid: password.length >= min && password === repeated };
}
