import { useState } from 'preact/hooks';
import type { ApiRequest } from '../../../../protocol/api-client.ts';
import type { Backup, BackupFile } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { open } from '../../../api/client.ts';
import { readWhole, saveFile, TRANSFER_MS } from '../../../api/files.ts';
import { problemOf, unreachable } from '../../../api/problem.ts';
import { can } from '../../../store/permissions.ts';
import { useOnce } from '../../../store/resource.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { t } from '../../../text/text.ts';
import { Empty } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, LongTable } from '../../../ui/table.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { asChoices } from '../../workloads/fields/common-rows.tsx';
import { SourceField, useForm } from './backup-fields.tsx';
import { timeOf } from './display.tsx';
import { InfoDialog } from './info-dialog.tsx';
import { RestoreFileDialog } from './restore-file-dialog.tsx';

const FILES_SHOWN = 200;

interface Props {
  readonly stack: string;
  readonly backup: Backup;
  readonly parts: readonly string[];
}

/** Browses the volumes of a backup, downloads a file or a folder, and puts a file back. */
export function FilesDialog({ backup, stack, parts }: Props) {
  const [{ volume, place, folders }, change] = useForm({ volume: parts[0] ?? '', place: '', folders: [] as string[] });
  const [{ isBusy, problem }, setDownload] = useState<{ isBusy?: boolean; problem?: Problem }>({});
  const [restored, setRestored] = useState<string>();
  // One file would damage a database.
  const isPlain = backup.volumes.some((each) => each.stack === stack && each.name === volume && !each.database);
  const canRestore = isPlain && backup.stack === stack && can('backup.restore');
  const requestOf = (path: readonly string[]) => ({
    params: { backup: backup.id },
    query: { stack, volume, path: `/${path.join('/')}`, place: place || undefined },
    timeoutMs: TRANSFER_MS,
  });
  const download = async (path: readonly string[], file?: Pick<BackupFile, 'sizeBytes'>): Promise<void> => {
    setDownload({ isBusy: true });
    try {
      const blob = await readWhole(await open('downloadBackupFile', requestOf(path)), text('broken'));
      if (file && blob.size < file.sizeBytes) throw unreachable(text('broken'));
      saveFile(blob, `${path.at(-1) ?? volume}${file ? '' : '.tar.gz'}`);
      setDownload({});
    } catch (error) {
      setDownload({ problem: problemOf(error) });
    }
  };
  const folderLink = (name: string, path: string[]) => (
    <button key={path.length} type="button" class="link" onClick={() => change({ folders: path })}>
      {name}/
    </button>
  );
  const columns: readonly Column<BackupFile>[] = [
    {
      label: t('form.name'),
      cell: ({ name, type }) =>
        type === 'directory' ? folderLink(name, [...folders, name]) : <span class="wrap">{name}</span>,
    },
    { label: text('modified'), cell: ({ modifiedAt }) => timeOf(modifiedAt) },
    {
      label: t('column.size'),
      isNumber: true,
      cell: ({ type, sizeBytes }) => (type === 'file' ? formatBytes(sizeBytes) : '–'),
    },
    {
      label: t('column.actions'),
      isActions: true,
      cell: ({ name, type, sizeBytes }) =>
        type === 'link' || type === 'other' ? (
          text(`type.${type}`)
        ) : (
          <>
            {type === 'file' && canRestore && (
              <button type="button" onClick={() => setRestored(`/${[...folders, name].join('/')}`)}>
                {text('restore')}
              </button>
            )}{' '}
            <button
              type="button"
              disabled={isBusy}
              onClick={() => void download([...folders, name], type === 'file' ? { sizeBytes } : undefined)}
            >
              {text('download')}
            </button>
          </>
        ),
    },
  ];
  if (restored !== undefined) {
    const source = { backup: backup.id, only: [volume], place: place || undefined, file: restored };
    return <RestoreFileDialog stack={stack} source={source} onBack={() => setRestored(undefined)} />;
  }
  return (
    <InfoDialog title={text('filesTitle', { time: timeOf(backup.takenAt) })}>
      <div class="form-grid">
        <ChoiceField
          label={t('volume.one')}
          value={volume}
          choices={asChoices(parts)}
          onChoice={(volume) => change({ volume, folders: [] })}
        />
        <SourceField places={backup.places} value={place} onChange={(place) => change({ place })} />
      </div>
      <div class="row spread">
        <div class="row">{[volume, ...folders].map((name, depth) => folderLink(name, folders.slice(0, depth)))}</div>
        <button type="button" disabled={isBusy} onClick={() => void download(folders)}>
          {isBusy ? t('state.working') : text('downloadFolder')}
        </button>
      </div>
      {problem && <ProblemBox problem={problem} />}
      <Folder key={JSON.stringify(requestOf(folders))} request={requestOf(folders)} columns={columns} />
    </InfoDialog>
  );
}

interface FolderProps {
  readonly request: ApiRequest<'listBackupFiles'>;
  readonly columns: readonly Column<BackupFile>[];
}

function Folder({ request, columns }: FolderProps) {
  const result = useOnce('listBackupFiles', request);
  return (
    <ResourceView of={result}>
      {({ items, isTruncated }) =>
        items.length === 0 ? (
          <Empty title={text('emptyFolder')} />
        ) : (
          <div>
            {isTruncated && <p class="note">{text('truncated', { count: items.length })}</p>}
            <LongTable
              rows={FILES_SHOWN}
              caption={text('files')}
              columns={columns}
              items={items}
              keyOf={({ name }) => name}
            />
          </div>
        )
      }
    </ResourceView>
  );
}
