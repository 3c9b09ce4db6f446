import { useState } from 'preact/hooks';
import type { Role } from '../../../../protocol/schemas/foundation/credential.ts';
import type { CreatedInvitation, Invitation } from '../../../../protocol/schemas/foundation/user.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { call } from '../../../api/client.ts';
import { formatDateTime } from '../../../format/time.ts';
import { can, me } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { showSecret } from '../access/show-secret.tsx';
import { DialogButton, meshRoles, RoleField, teamRoles, useTeamChoices } from './parts.tsx';

/** Shows a new one-time link, and whether it was sent to `email`. */
export function showLink({ path, expiresAt, mailFailure }: CreatedInvitation, email?: string): void {
  const [link, until] = [`${location.origin}${path}`, formatDateTime(expiresAt, language.value)];
  const description = userText('linkDescription', { until });
  if (mailFailure === undefined)
    showSecret(userText('link'), email ? userText('linkSent', { email, until }) : description, link);
  else
    showSecret(
      userText('mailFailed'),
      `${userText('linkNotSent', { reason: detailText(mailFailure) })} ${description}`,
      link,
    );
}

/** Lists the unused one-time links. */
export function InvitationsPanel() {
  const invitations = useList('listInvitations', { topics: ['members'], keyOf: ({ id }) => id });
  const actions = can('invitation.create') && (
    <DialogButton label={userText('invite')} tone="primary">
      <Invite />
    </DialogButton>
  );
  return (
    <Panel title={userText('invitations')} actions={actions} isFlush>
      <ResourceView of={invitations}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={userText('noInvitations')}>{userText('noInvitationsHint')}</Empty>
          ) : (
            <Table caption={userText('invitations')} columns={columns()} items={all} keyOf={({ id }) => id} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

const columns = (): readonly Column<Invitation>[] => [
  { label: userText('user'), cell: ({ user }) => user ?? userText('anyName') },
  { label: userText('meshRole'), cell: ({ role }) => userText(role ?? 'resetPassword') },
  { label: userText('team'), cell: ({ team, teamRole }) => teamRole && `${team} (${userText(teamRole)})` },
  { label: t('column.by'), cell: ({ createdBy }) => createdBy },
  { label: userText('expires'), cell: ({ expiresAt }) => formatDateTime(expiresAt, language.value) },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id }) => (
      <DialogButton label={t('token.revoke')} tone="danger">
        <ConfirmDialog
          title={userText('revokeLinkTitle')}
          action={t('token.revoke')}
          description={userText('revokeLinkDescription')}
          onSubmit={() => call('revokeInvitation', { params: { invitation: id } })}
        />
      </DialogButton>
    ),
  },
];

function Invite() {
  const isMeshAdmin = me.value?.role === 'admin';
  const teams = [...(isMeshAdmin ? [{ value: '', label: userText('none') }] : []), ...useTeamChoices(true)];
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('member');
  const [team = teams[0]?.value ?? '', setTeam] = useState<string>();
  const [teamRole, setTeamRole] = useState<TeamRole>('developer');
  const [address, setAddress] = useState('');
  const email = address.trim() || undefined;
  // The address in the browser also works behind a reverse proxy.
  const consoleUrl = email && isMeshAdmin && location.protocol === 'https:' ? location.origin : undefined;
  const body = {
    user: name.trim().toLowerCase() || undefined,
    role,
    email,
    consoleUrl,
    ...(team === '' ? {} : { team, teamRole }),
  };
  return (
    <ActionDialog
      title={userText('invite')}
      action={userText('createLink')}
      onSubmit={() => call('createInvitation', { body }).then((created) => showLink(created, email))}
    >
      <TextField label={t('signIn.user')} hint={userText('nameHint')} value={name} onText={setName} />
      {isMeshAdmin && (
        <RoleField
          label={userText('meshRole')}
          hint={userText('meshRoleHint')}
          roles={meshRoles}
          value={role}
          onRole={setRole}
        />
      )}
      <ChoiceField label={userText('team')} choices={teams} value={team} onChoice={setTeam} />
      {team !== '' && (
        <RoleField label={userText('teamRole')} roles={teamRoles} value={teamRole} onRole={setTeamRole} />
      )}
      <TextField label={userText('sendTo')} hint={userText('sendToHint')} value={address} onText={setAddress} />
    </ActionDialog>
  );
}
