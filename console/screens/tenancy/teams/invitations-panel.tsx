import { call } from '../../../api/client.ts';
import { useList } from '../../../store/resource.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ConfirmButton, DialogButton, ListPanel } from './parts.tsx';

/** Lists the signed-in user's invitations to teams, if there are any. */
export function InvitationsPanel() {
  const { value: invitations = [] } = useList('listTeamInvitations', {
    topics: ['members'],
    keyOf: ({ team }) => team,
  });
  if (invitations.length === 0) return null;
  return (
    <ListPanel
      title={teamText('invitations')}
      empty=""
      actions={undefined}
      items={invitations}
      keyOf={({ team }) => team}
      columns={[
        { label: t('form.name'), cell: ({ team }) => team },
        { label: t('role.one'), cell: ({ role }) => teamText(`role.${role}`) },
        { label: teamText('invitedBy'), cell: ({ invitedBy }) => invitedBy },
      ]}
      rowActions={({ team }) => (
        <>
          <DialogButton label={teamText('accept')}>
            <ActionDialog
              title={team}
              action={teamText('accept')}
              onSubmit={() => call('answerTeamInvitation', { params: { team }, body: { isAccepted: true } })}
            >
              <p>{teamText('acceptDescription')}</p>
            </ActionDialog>
          </DialogButton>{' '}
          <ConfirmButton
            label={teamText('decline')}
            subject={team}
            description={teamText('declineDescription')}
            onSubmit={() => call('answerTeamInvitation', { params: { team }, body: { isAccepted: false } })}
          />
        </>
      )}
    />
  );
}
