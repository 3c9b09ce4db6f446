import { useState } from 'preact/hooks';
import { oidcProvider, signInPolicy } from '../../../../protocol/schemas/foundation/sign-in-settings.ts';
import type { ListedUser, User } from '../../../../protocol/schemas/foundation/user.ts';
import { call } from '../../../api/client.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { can, canReadMesh } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import type { ControlProps } from '../resources/field-controls.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';
import { InvitationsPanel, showLink } from './invitations-panel.tsx';
import { DialogButton, meshRoles, RoleField } from './parts.tsx';

/** Manages users, invitations and single sign-on. A team admin sees only the invitations. */
export function UsersScreen() {
  return (
    <>
      <SectionHead />
      <div class="column">
        {canReadMesh() && <UsersPanel />}
        <InvitationsPanel />
        {canReadMesh() && (
          <div class="grid is-even">
            <ResourcePanel kind={signInPolicy} />
            <ResourcePanel
              kind={oidcProvider}
              badge={<FeatureLabel of="single-sign-on" />}
              controls={{ issuer: IssuerField }}
            />
          </div>
        )}
      </div>
    </>
  );
}

/** Only the browser knows the URL at which users open the console. */
const IssuerField = ({ draft, onDraft }: ControlProps) => (
  <>
    <p>
      {userText('redirectUri')} <code>{location.origin}/</code>
    </p>
    <TextField label={userText('issuer')} value={draft.issuer ?? ''} onText={(issuer) => onDraft({ issuer })} />
  </>
);

function UsersPanel() {
  const users = useList('listUsers', { topics: ['members'], keyOf: ({ id }) => id });
  return (
    <Panel title={userText('allUsers')} isFlush>
      <ResourceView of={users}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={userText('noUsers')}>{userText('noUsersHint')}</Empty>
          ) : (
            <Table caption={userText('allUsers')} columns={columns()} items={all} keyOf={({ id }) => id} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

const columns = (): readonly Column<ListedUser>[] => [
  { label: userText('user'), cell: ({ name }) => name },
  { label: userText('meshRole'), cell: ({ role }) => userText(role) },
  {
    label: userText('method'),
    cell: ({ oidc, hasSecondFactor }) =>
      oidc?.issuer ?? (hasSecondFactor ? userText('passwordAndCode') : t('signIn.password')),
  },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  { label: t('column.actions'), isActions: true, cell: (user) => can('user.update') && <Actions user={user} /> },
];

function Actions({ user }: { readonly user: ListedUser }) {
  const { name, oidc } = user;
  const params = { user: name };
  return (
    <>
      {user.hasSecondFactor && (
        <DialogButton label={userText('resetFactor')}>
          <ConfirmDialog
            title={userText('resetFactor')}
            action={userText('resetFactor')}
            description={userText('resetFactorDescription', { name })}
            onSubmit={() => call('resetSecondFactor', { params })}
          />
        </DialogButton>
      )}{' '}
      {oidc === undefined && (
        <DialogButton label={userText('resetPassword')}>
          <ConfirmDialog
            title={userText('resetPassword')}
            action={userText('createLink')}
            description={userText('resetDescription', { name })}
            onSubmit={() => call('resetPassword', { params, body: {} }).then(showLink)}
          />
        </DialogButton>
      )}{' '}
      <DialogButton label={t('action.edit')}>
        <EditRole user={user} />
      </DialogButton>{' '}
      <DialogButton label={userText('remove')} tone="danger">
        <ConfirmDialog
          title={userText('removeTitle', { name })}
          action={userText('remove')}
          description={userText('removeDescription')}
          name={name}
          onSubmit={() => call('deleteUser', { params })}
        />
      </DialogButton>
    </>
  );
}

function EditRole({ user }: { readonly user: User }) {
  const [role, setRole] = useState(user.role);
  return (
    <ActionDialog
      title={user.name}
      action={t('action.save')}
      onSubmit={() => call('updateUser', { params: { user: user.name }, body: { role } })}
    >
      <RoleField
        label={userText('meshRole')}
        hint={userText('meshRoleHint')}
        roles={meshRoles}
        value={role}
        onRole={setRole}
      />
    </ActionDialog>
  );
}
