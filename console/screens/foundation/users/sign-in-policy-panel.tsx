import { useState } from 'preact/hooks';
import { limits } from '../../../../protocol/limits.ts';
import type { SignInPolicy } from '../../../../protocol/schemas/foundation/second-factor.ts';
import { formatDuration, parseDuration, writeDuration } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { DialogButton } from './parts.tsx';

/** Shows and edits what the mesh requires of users who sign in. */
export function SignInPolicyPanel() {
  const policy = useItem('getSignInPolicy', { topics: ['members'] });
  const actions = can('sign-in-policy.set') && policy.value && (
    <DialogButton label={userText('editPolicy')}>
      <EditPolicy {...policy.value} />
    </DialogButton>
  );
  return (
    <Panel title={userText('policy')} actions={actions}>
      <ResourceView of={policy}>
        {({ isSecondFactorRequired, ssoMaxAgeMs }) => (
          <Facts
            facts={[
              [userText('secondFactor'), userText(isSecondFactorRequired ? 'required' : 'optional')],
              [userText('ssoMaxAge'), ssoMaxAgeMs === undefined ? userText('none') : formatDuration(ssoMaxAgeMs)],
            ]}
          />
        )}
      </ResourceView>
    </Panel>
  );
}

function EditPolicy(before: SignInPolicy) {
  const [isSecondFactorRequired, setRequired] = useState(before.isSecondFactorRequired);
  const [maxAge, setMaxAge] = useState(before.ssoMaxAgeMs === undefined ? '' : writeDuration(before.ssoMaxAgeMs));
  const ssoMaxAgeMs = maxAge.trim() === '' ? null : (parseDuration(maxAge) ?? 0);
  const isValid = ssoMaxAgeMs === null || (ssoMaxAgeMs >= 1_000 && ssoMaxAgeMs <= limits.accessTokenMaxMs);
  return (
    <ActionDialog
      title={userText('policy')}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={() => call('updateSignInPolicy', { body: { isSecondFactorRequired, ssoMaxAgeMs } })}
    >
      <CheckField label={userText('requireFactor')} isChecked={isSecondFactorRequired} onCheck={setRequired} />
      <p class="muted small">{userText('requireFactorHint')}</p>
      <QuantityField
        unit="duration"
        label={userText('ssoMaxAge')}
        hint={userText('ssoMaxAgeHint')}
        error={isValid ? undefined : userText('ssoMaxAgeError')}
        placeholder="7d"
        value={maxAge}
        onText={setMaxAge}
      />
    </ActionDialog>
  );
}
