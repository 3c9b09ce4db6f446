import { useState } from 'preact/hooks';
import { encryptBackup, PASSPHRASE_LENGTH_MIN } from '../../../../protocol/backup-file.ts';
import type { RestoreStatus } from '../../../../protocol/schemas/data/backup.ts';
import { call, open } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { formatDateTime } from '../../../format/time.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { language } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { RestoreReportPanel } from './restore-report-panel.tsx';

const DOWNLOAD_MS = 600_000;

/** Lets mesh admins download a backup and follow a restore. */
export const BackupPanels = () => (
  <IfAllowed permission="backup.export">
    <Panel
      title={text('title')}
      actions={
        <button type="button" onClick={() => openDialog(DownloadDialog)}>
          {text('download')}
        </button>
      }
    >
      <p class="muted">
        {text('description')} <code>shoal backup FILE --images --snapshots</code>
      </p>
    </Panel>
    <RestorePanels />
  </IfAllowed>
);

export const SupportBundlePanel = () => (
  <IfAllowed permission="backup.export">
    <Panel
      title={text('bundle')}
      actions={
        <button type="button" onClick={() => openDialog(BundleDialog)}>
          {text('downloadBundle')}
        </button>
      }
    >
      <p class="muted">{text('bundleDescription')}</p>
    </Panel>
  </IfAllowed>
);

function DownloadDialog() {
  const [passphrase, setPassphrase] = useState('');
  const [repeated, setRepeated] = useState('');
  const download = async () => {
    const { body } = await open('exportBackup', { timeoutMs: DOWNLOAD_MS });
    const file = await encryptBackup(body ?? new Blob().stream(), passphrase);
    saveFile(await new Response(file).blob(), `shoal-${new Date().toISOString().slice(0, 10)}.age`);
  };
  const canSubmit = passphrase.length >= PASSPHRASE_LENGTH_MIN && passphrase === repeated;
  return (
    <ActionDialog title={text('download')} action={text('download')} canSubmit={canSubmit} onSubmit={download}>
      <TextField
        label={text('passphrase')}
        hint={text('passphraseHint')}
        isSecret
        value={passphrase}
        onText={setPassphrase}
      />
      <TextField label={text('repeat')} isSecret value={repeated} onText={setRepeated} />
    </ActionDialog>
  );
}

function BundleDialog() {
  const download = async () => {
    const response = await open('exportSupportBundle', { timeoutMs: DOWNLOAD_MS });
    saveFile(await response.blob(), `shoal-bundle-${new Date().toISOString().slice(0, 10)}.tar.gz`);
  };
  return (
    <ActionDialog title={text('bundle')} action={text('downloadBundle')} onSubmit={download}>
      <p>{text('bundleContents')}</p>
    </ActionDialog>
  );
}

const FinishDialog = () => (
  <ConfirmDialog
    title={text('finish')}
    action={text('finish')}
    description={text('finishDescription')}
    onSubmit={() => call('resumeRestore', { body: { work: 'scheduling' } }).then(() => refresh('getRestore'))}
  />
);

function RestorePanels() {
  const { value: status } = useItem('getRestore', {
    query: { report: true },
    topics: ['members', 'containers', 'volumes', 'operations'],
  });
  return (
    <>
      {status?.report && <RestoreReportPanel report={status.report} />}
      {status && <RestorePanel status={status} />}
    </>
  );
}

function RestorePanel({ status }: { readonly status: RestoreStatus }) {
  if (status.backedUpAt === undefined) return null;
  const isWaiting = status.state === 'waiting';
  return (
    <Panel
      title={text('restore')}
      actions={
        isWaiting && (
          <button type="button" onClick={() => openDialog(FinishDialog)}>
            {text('finish')}
          </button>
        )
      }
    >
      <div class="column">
        {isWaiting && (
          <p class="note">
            <span>
              {text('waiting')} <code>sudo sh /opt/shoal/current/install.sh --rejoin</code>
            </span>
          </p>
        )}
        <Facts
          facts={[
            [text('backedUpAt'), formatDateTime(status.backedUpAt, language.value)],
            [text('missingHosts'), status.missingHosts.join(', ') || '0'],
            [text('adopted'), String(status.adopted)],
          ]}
        />
        {status.unmatched.length > 0 && (
          <>
            <p class="note">{text('unmatched')}</p>
            <Facts
              facts={status.unmatched.map(({ name, hostName, reason, isAppPaused }) => [
                name,
                [hostName, text(reason), ...(isAppPaused ? [text('paused')] : [])].join(' · '),
              ])}
            />
          </>
        )}
      </div>
    </Panel>
  );
}
