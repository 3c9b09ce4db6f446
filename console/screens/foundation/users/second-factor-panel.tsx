import { useState } from 'preact/hooks';
import type { SecondFactorStatus } from '../../../../protocol/schemas/foundation/credential.ts';
import { call } from '../../../api/client.ts';
import { userText } from '../../../text/user-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { CodeField } from './code-field.tsx';
import { DialogButton } from './parts.tsx';
import { SetupDialog, showRecoveryCodes } from './second-factor-setup.tsx';

/** Shows and changes the second factor of the signed-in user. */
export function SecondFactorPanel({ isEnabled, isRequired, recoveryCodesLeft: count }: SecondFactorStatus) {
  const actions = isEnabled ? (
    <div class="row">
      <DialogButton label={userText('renewCodes')}>
        <CodeDialog
          action={userText('renewCodes')}
          description={userText('renewCodesDescription')}
          onCode={(code) => call('renewRecoveryCodes', { body: { code } }).then(showRecoveryCodes)}
        />
      </DialogButton>
      <DialogButton label={userText('turnOff')} tone="danger">
        <CodeDialog
          action={userText('turnOff')}
          description={userText(isRequired ? 'replaceFactorDescription' : 'disableFactorDescription')}
          onCode={(code) => call('disableSecondFactor', { body: { code } })}
        />
      </DialogButton>
    </div>
  ) : (
    <DialogButton label={userText('setUpFactor')}>
      <SetupDialog />
    </DialogButton>
  );
  return (
    <Panel title={userText('secondFactor')} badge={<FeatureLabel of="second-factor" />} actions={actions}>
      <p>{userText(isEnabled ? 'factorOn' : 'factorOff', { count })}</p>
    </Panel>
  );
}

interface CodeDialogProps {
  readonly action: string;
  readonly description: string;
  readonly onCode: (code: string) => Promise<unknown>;
}

function CodeDialog({ action, description, onCode }: CodeDialogProps) {
  const [code, setCode] = useState('');
  return (
    <ActionDialog
      title={userText('secondFactor')}
      action={action}
      canSubmit={code !== ''}
      onSubmit={() => onCode(code)}
    >
      <p>{description}</p>
      <CodeField value={code} onText={setCode} />
    </ActionDialog>
  );
}
