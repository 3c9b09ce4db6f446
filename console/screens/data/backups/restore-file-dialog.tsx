import type { ApiBody } from '../../../../protocol/api-client.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { TRANSFER_MS } from '../../../api/files.ts';
import { useOnce } from '../../../store/resource.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { follow, timeOf } from './display.tsx';

interface Props {
  readonly stack: string;
  readonly source: Pick<ApiBody<'restoreStack'>, 'backup' | 'only' | 'place' | 'file'>;
  readonly onBack: () => void;
}

/** Says what putting one file back would overwrite, and opens the operation. */
export function RestoreFileDialog({ stack, source, onBack }: Props) {
  const request = { params: { stack }, body: source, timeoutMs: TRANSFER_MS };
  const result = useOnce('planRestore', request);
  const replaceFile = result.value?.file?.replacedBytes !== undefined;
  return (
    <ActionDialog
      title={text('restoreFile')}
      action={text(replaceFile ? 'overwrite' : 'restore')}
      isDanger={replaceFile}
      canSubmit={result.value !== undefined}
      onSubmit={() => follow(call('restoreStack', { ...request, body: { ...source, replaceFile } }))}
    >
      <div>
        <button type="button" onClick={onBack}>
          {text('otherFile')}
        </button>
      </div>
      <ResourceView of={result}>
        {({ file, takenAt }) =>
          file && (
            <>
              <div class="wrap">
                <strong>{file.path}</strong> <span class="muted small">{formatBytes(file.sizeBytes)}</span>
                <p class="muted">{text('fileSource', { volume: `${stack}/${file.volume}`, time: timeOf(takenAt) })}</p>
              </div>
              <Status tone={replaceFile ? 'warn' : 'ok'}>
                {text(replaceFile ? 'fileReplaced' : 'fileCreated', { size: formatBytes(file.replacedBytes ?? 0) })}
              </Status>
              <p>{text(replaceFile ? 'fileKeptOpen' : 'fileKeepsRunning')}</p>
            </>
          )
        }
      </ResourceView>
    </ActionDialog>
  );
}
