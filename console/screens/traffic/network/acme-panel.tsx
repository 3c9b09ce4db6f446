import { useState } from 'preact/hooks';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import type { AcmeSettings } from '../../../../protocol/schemas/traffic/certificate.ts';
import { call } from '../../../api/client.ts';
import { refresh, useItem, useOnce } from '../../../store/resource.ts';
import { acmeText } from '../../../text/acme-text.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Badge } from '../../../ui/status.tsx';
import { TextField } from '../../../ui/text-field.tsx';

async function save(body: ApiBody<'setAcme'>): Promise<void> {
  await call('setAcme', { body });
  refresh('getAcme');
  refresh('listCertificates');
}

const DisableDialog = () => (
  <ConfirmDialog
    title={acmeText('disable')}
    action={acmeText('disable')}
    description={acmeText('disableDescription')}
    onSubmit={() => save({ isEnabled: false })}
  />
);

/** Shows the ACME settings, with buttons to enable, edit and disable ACME. */
export function AcmePanel() {
  const result = useItem('getAcme', { topics: ['apps'] });
  return (
    <ResourceView of={result}>
      {(acme) => (
        <Panel
          title={t('certificate.source.acme')}
          actions={
            <>
              <Badge tone={acme.isEnabled ? 'ok' : 'idle'}>{acmeText(acme.isEnabled ? 'enabled' : 'disabled')}</Badge>
              <IfAllowed permission="acme.set">
                <button type="button" onClick={() => openDialog(() => <AcmeDialog acme={acme} />)}>
                  {acme.isEnabled ? t('action.edit') : acmeText('enable')}
                </button>
                {acme.isEnabled && (
                  <button type="button" class="danger" onClick={() => openDialog(DisableDialog)}>
                    {acmeText('disable')}
                  </button>
                )}
              </IfAllowed>
            </>
          }
        >
          <div class="column">
            <p class="muted">{acmeText('description')}</p>
            {acme.isEnabled && (
              <Facts
                facts={[
                  [acmeText('email'), acme.email],
                  [acmeText('directory'), acme.directory],
                ]}
              />
            )}
          </div>
        </Panel>
      )}
    </ResourceView>
  );
}

/** The dialog that enables ACME, for screens that have not loaded its settings. */
export const EnableAcmeDialog = () => (
  <ResourceView of={useOnce('getAcme', {})}>{(acme) => <AcmeDialog acme={acme} />}</ResourceView>
);

function AcmeDialog({ acme }: { readonly acme: AcmeSettings }) {
  const [email, setEmail] = useState(acme.email ?? '');
  const [directory, setDirectory] = useState(acme.directory);
  const [caPem, setCaPem] = useState(acme.caPem ?? '');
  const isEmail = /^[^@\s]+@[^@\s]+$/.test(email.trim());
  const isDirectory = /^https:\/\/\S+$/.test(directory.trim());
  // The API removes a stored CA only when the directory changes.
  const isCaKept = acme.caPem !== undefined && caPem.trim() === '' && directory.trim() === acme.directory;
  return (
    <ActionDialog
      title={acmeText(acme.isEnabled ? 'edit' : 'enable')}
      action={acme.isEnabled ? t('action.save') : acmeText('enable')}
      canSubmit={isEmail && isDirectory}
      onSubmit={() =>
        save({
          isEnabled: true,
          email: email.trim(),
          directory: directory.trim(),
          ...(caPem.trim() === '' ? {} : { caPem }),
        })
      }
    >
      <TextField
        label={acmeText('email')}
        error={email === '' || isEmail ? undefined : t('form.invalid')}
        placeholder="ops@example.com"
        value={email}
        onText={setEmail}
      />
      <TextField
        label={acmeText('directory')}
        error={isDirectory ? undefined : acmeText('directoryError')}
        value={directory}
        onText={setDirectory}
      />
      <TextField
        label={acmeText('ca')}
        hint={acmeText(isCaKept ? 'caKept' : 'caHint')}
        rows={3}
        value={caPem}
        onText={setCaPem}
      />
      <p class="note">{acmeText('terms')}</p>
    </ActionDialog>
  );
}
