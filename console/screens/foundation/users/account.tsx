import { useState } from 'preact/hooks';
import { call } from '../../../api/client.ts';
import { me } from '../../../store/permissions.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Loading, PageHead } from '../../../ui/panel.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { DialogButton, useNewPassword } from './parts.tsx';
import { SecondFactorPanel } from './second-factor-panel.tsx';
import { SshKeysPanel, SshServerPanel } from './ssh-panels.tsx';
import { TokensPanel } from './tokens-panel.tsx';

/** Shows who is signed in, with their password, tokens and SSH keys. */
export function AccountScreen() {
  if (me.value === undefined) return <Loading />;
  const { id, role, teams = [], signedInWith, secondFactor } = me.value;
  return (
    <>
      <PageHead
        title={
          <>
            <span class="muted">{t('nav.account')}</span> {id}
          </>
        }
        subtitle={[
          `${userText('meshRole')}: ${userText(role)}`,
          ...teams.map((each) => `${each.team} (${userText(each.role)})`),
        ].join(' · ')}
        actions={
          signedInWith === 'password' && (
            <DialogButton label={userText('changePassword')}>
              <ChangePassword />
            </DialogButton>
          )
        }
      />
      <div class="column">
        {secondFactor && <SecondFactorPanel {...secondFactor} />}
        <TokensPanel />
        <SshKeysPanel />
        <SshServerPanel />
      </div>
    </>
  );
}

function ChangePassword() {
  const [currentPassword, setCurrentPassword] = useState('');
  const { password, fields, isValid } = useNewPassword();
  return (
    <ActionDialog
      title={userText('changePassword')}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={() => call('changePassword', { body: { currentPassword, password } })}
    >
      <p>{userText('changePasswordDescription')}</p>
      <TextField
        label={userText('currentPassword')}
        isSecret
        autocomplete="current-password"
        value={currentPassword}
        onText={setCurrentPassword}
      />
      {fields}
    </ActionDialog>
  );
}
