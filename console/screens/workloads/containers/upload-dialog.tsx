import { useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { call } from '../../../api/client.ts';
import { archiveOf, TRANSFER_MS } from '../../../api/files.ts';
import { commitText } from '../../../text/commit-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FileField } from '../../../ui/file-field.tsx';
import { TextField } from '../../../ui/text-field.tsx';

/** Copies one file into a container, as `shoal container cp` does. */
export function UploadDialog({ container: { id, name } }: { readonly container: Container }) {
  const [file, setFile] = useState<File>();
  const [path, setPath] = useState('');
  const upload = async () =>
    file &&
    call('uploadContainerFiles', {
      params: { container: id },
      query: { path: path.trim() },
      upload: await archiveOf(file),
      headers: { 'content-type': 'application/gzip' },
      timeoutMs: TRANSFER_MS,
    });
  return (
    <ActionDialog
      title={`${t('container.upload')}: ${name}`}
      action={t('link.upload')}
      canSubmit={file !== undefined && path.trim() !== ''}
      onSubmit={upload}
    >
      <p>{commitText('uploadDescription')}</p>
      <FileField label={t('secret.file')} onFile={setFile} />
      <TextField label={commitText('path')} hint={commitText('pathHint')} value={path} onText={setPath} />
    </ActionDialog>
  );
}
