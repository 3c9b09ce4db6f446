import { open } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';

const DOWNLOAD_MS = 600_000;

export const SupportBundlePanel = () => (
  <IfAllowed permission="backup-target.put">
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
