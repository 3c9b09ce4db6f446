import { useState } from 'preact/hooks';
import type { Membership, TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamRoles } from '../../../../protocol/tenancy/team-values.ts';
import { call } from '../../../api/client.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Badge } from '../../../ui/status.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { ConfirmButton, DialogButton, isMeshAdmin, ListPanel, roleIn, type TeamProps } from './parts.tsx';
import { NewMemberField } from './user-fields.tsx';

export function MembersPanel({ team }: TeamProps) {
  const isAdmin = roleIn(team) === 'admin';
  return (
    <ListPanel
      title={teamText('members')}
      empty={teamText('noMembers')}
      items={[...team.members, ...(team.invitations ?? [])]}
      keyOf={({ user }) => user}
      actions={
        isAdmin && (
          <DialogButton label={teamText('addMember')}>
            <MemberDialog team={team} />
          </DialogButton>
        )
      }
      columns={[
        {
          label: teamText('user'),
          cell: (member) => (
            <>
              {member.user} {'invitedBy' in member && <Badge tone="busy">{teamText('invited')}</Badge>}
            </>
          ),
        },
        { label: t('role.one'), cell: ({ user, role }) => teamText(user === team.owner ? 'owner' : `role.${role}`) },
      ]}
      rowActions={(member) =>
        isAdmin && (
          <>
            <DialogButton label={t('action.edit')}>
              <MemberDialog team={team} member={member} />
            </DialogButton>{' '}
            <ConfirmButton
              label={teamText('remove')}
              subject={member.user}
              description={teamText('removeMemberDescription')}
              onSubmit={() => call('deleteTeamMember', { params: { team: team.name, user: member.user } })}
            />
          </>
        )
      }
    />
  );
}

function MemberDialog({ team, member }: TeamProps & { readonly member?: Membership }) {
  const [user, setUser] = useState(member?.user ?? '');
  const [role, setRole] = useState(member?.role ?? 'developer');
  return (
    <ActionDialog
      title={member?.user ?? teamText('addMember')}
      action={t('action.save')}
      canSubmit={user !== ''}
      onSubmit={() => call('putTeamMember', { params: { team: team.name, user }, body: { role } })}
    >
      {!member && !isMeshAdmin() && <p>{teamText('inviteHint')}</p>}
      {!member && <NewMemberField team={team} value={user} onUser={setUser} />}
      <ChoiceField
        label={t('role.one')}
        hint={teamText('roleHint')}
        value={role}
        choices={teamRoles.map((value) => ({ value, label: teamText(`role.${value}`) }))}
        onChoice={(value) => setRole(value as TeamRole)}
      />
    </ActionDialog>
  );
}
