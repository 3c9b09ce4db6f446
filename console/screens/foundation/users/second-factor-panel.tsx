import { useState } from 'preact/hooks';
import { call } from '../../../api/client.ts';
import { useItem } from '../../../store/resource.ts';
import { userText } from '../../../text/user-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { CodeField } from './code-field.tsx';
import { DialogButton } from './parts.tsx';
import { SetupDialog, showRecoveryCodes } from './second-factor-setup.tsx';

/** Shows and changes the second factor of the signed-in user. */
export function SecondFactorPanel() {
  const status = useItem('getSecondFactor', { topics: ['members'] });
  const actions = status.value?.isEnabled ? (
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
          description={userText(status.value.isRequired ? 'replaceFactorDescription' : 'disableFactorDescription')}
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
    <Panel title={userText('secondFactor')} actions={status.value && actions}>
      <ResourceView of={status}>
        {({ isEnabled, recoveryCodesLeft: count }) => (
          <p>{userText(isEnabled ? 'factorOn' : 'factorOff', { count })}</p>
        )}
      </ResourceView>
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
