import { useState } from 'preact/hooks';
import type { OidcRequest } from '../../../../protocol/schemas/foundation/user.ts';
import { call } from '../../../api/client.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { DialogButton } from './parts.tsx';

/** Shows and edits the OpenID Connect provider. */
export function OidcPanel() {
  const settings = useItem('getOidc', { topics: ['members'] });
  const provider = settings.value?.provider;
  const actions = can('oidc.set') && (
    <div class="row">
      <DialogButton label={userText('configure')}>
        <EditProvider provider={provider} />
      </DialogButton>
      {provider !== undefined && (
        <DialogButton label={userText('turnOff')} tone="danger">
          <ConfirmDialog
            title={userText('oidc')}
            action={userText('turnOff')}
            description={userText('turnOffDescription')}
            onSubmit={() => call('deleteOidc')}
          />
        </DialogButton>
      )}
    </div>
  );
  return (
    <Panel title={userText('oidc')} actions={actions}>
      <ResourceView of={settings}>
        {() =>
          provider === undefined ? (
            <p class="muted">{userText('noProvider')}</p>
          ) : (
            <Facts
              facts={[
                [userText('issuer'), provider.issuer],
                [userText('clientId'), provider.clientId],
                [userText('domains'), provider.domains.join('\n')],
              ]}
            />
          )
        }
      </ResourceView>
    </Panel>
  );
}

function EditProvider({ provider }: { readonly provider: Omit<OidcRequest, 'clientSecret'> | undefined }) {
  const [issuer, setIssuer] = useState(provider?.issuer ?? '');
  const [clientId, setClientId] = useState(provider?.clientId ?? '');
  const [clientSecret, setClientSecret] = useState('');
  const [domains, setDomains] = useState(provider?.domains.join('\n') ?? '');
  const body = {
    issuer: issuer.trim(),
    clientId: clientId.trim(),
    clientSecret: clientSecret.trim(),
    domains: domains
      .toLowerCase()
      .split(/[\s,]+/)
      .filter(Boolean),
  };
  return (
    <ActionDialog
      title={userText('oidc')}
      action={t('action.save')}
      canSubmit={Object.values(body).every(({ length }) => length > 0)}
      onSubmit={() => call('setOidc', { body })}
    >
      <p>
        {userText('redirectUri')} <code>{location.origin}/</code>
      </p>
      <TextField label={userText('issuer')} value={issuer} onText={setIssuer} />
      <TextField label={userText('clientId')} value={clientId} onText={setClientId} />
      <TextField label={userText('clientSecret')} isSecret value={clientSecret} onText={setClientSecret} />
      <ListField label={userText('domains')} hint={userText('domainsHint')} value={domains} onText={setDomains} />
    </ActionDialog>
  );
}
