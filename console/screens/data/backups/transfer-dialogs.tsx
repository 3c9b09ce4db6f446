import { useState } from 'preact/hooks';
import { decryptBackup, encryptBackup, PASSPHRASE_LENGTH_MIN } from '../../../../protocol/data/backup-file.ts';
import { isName, isVolumeName } from '../../../../protocol/foundation/names.ts';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { call, open } from '../../../api/client.ts';
import { compressed, readWhole, saveFile, TRANSFER_MS } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { refresh } from '../../../store/resource.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { FileField } from '../../../ui/file-field.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { noticesOf, timeOf } from './display.tsx';
import { InfoDialog } from './info-dialog.tsx';
import type { Scope } from './restore-draft.ts';

const AGE_HEADER = 'age-encryption.org/';

/** Encrypts a backup in the browser, and saves it as a file. */
export function DownloadDialog({ backup: { id, stack, takenAt } }: { readonly backup: Backup }) {
  const [passphrase, setPassphrase] = useState('');
  const [repeated, setRepeated] = useState('');
  const download = async () => {
    const { body } = await open('downloadBackup', { params: { backup: id }, query: { stack }, timeoutMs: TRANSFER_MS });
    const lacks: string[] = [];
    const file = await encryptBackup(body ?? new Blob().stream(), passphrase, (summary) => {
      for (const part of ['missingBlobs', 'deniedImages'] as const)
        if (summary[part] > 0) lacks.push(text(part, { count: summary[part] }));
    });
    saveFile(await readWhole(new Response(file), text('broken')), `${stack ?? 'shoal'}-${takenAt.slice(0, 10)}.age`);
    if (lacks.length > 0) openDialog(() => <InfoDialog title={text('partial')}>{lacks.join(' ')}</InfoDialog>);
  };
  const canSubmit = passphrase.length >= PASSPHRASE_LENGTH_MIN && passphrase === repeated;
  return (
    <ActionDialog title={timeOf(takenAt)} action={text('download')} canSubmit={canSubmit} onSubmit={download}>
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

const decrypted = (file: File, passphrase: string): Promise<Blob | undefined> =>
  decryptBackup(file.stream(), passphrase)
    .then((archive) => new Response(archive).blob())
    .catch(() => undefined);

/** Adds a backup from a downloaded backup file, or from the tar file of one volume. */
export function UploadDialog(scope: Scope) {
  const [stack, setStack] = useState(scope.stack ?? '');
  const volumes = useVolumes({ stack: scope.stack }).value?.map(({ name }) => name) ?? [];
  const [volume = volumes.find((name) => name === scope.part) ?? '', setVolume] = useState<string>();
  const [passphrase, setPassphrase] = useState('');
  const [{ file, isEncrypted, error }, setChosen] = useState<{ file?: File; isEncrypted?: boolean; error?: string }>(
    {},
  );
  /** Undefined until the agent has said that the file needs special permissions. */
  const [acceptNeeds, setAcceptNeeds] = useState<boolean>();
  const choose = async (file: File | undefined) => {
    setAcceptNeeds(undefined);
    setChosen(file ? { file, isEncrypted: (await file.slice(0, AGE_HEADER.length).text()) === AGE_HEADER } : {});
  };
  const send = async () => {
    const upload = file && (await (isEncrypted ? decrypted(file, passphrase) : compressed(file)));
    if (upload === undefined) {
      setChosen((chosen) => ({ ...chosen, error: text('unreadable') }));
      return STAY_OPEN;
    }
    const query = isEncrypted ? { acceptNeeds } : { volume };
    const headers = { 'content-type': 'application/gzip' };
    try {
      const backup = await call('uploadBackup', { params: { stack }, query, upload, headers, timeoutMs: TRANSFER_MS });
      const notices = noticesOf(backup);
      if (notices.length > 0)
        openDialog(() => (
          <InfoDialog title={text('cause.upload')}>
            <Notices of={notices} />
          </InfoDialog>
        ));
    } catch (refusal) {
      if (problemOf(refusal).codedDetail?.code === 'backups.needs') setAcceptNeeds(false);
      throw refusal;
    }
    return refresh('listBackups');
  };
  const canSubmit = file !== undefined && isName(stack) && (isEncrypted ? passphrase !== '' : isVolumeName(volume));
  return (
    <ActionDialog title={text('upload')} action={text('upload')} canSubmit={canSubmit} onSubmit={send}>
      <FileField label={text('file')} hint={text('uploadHint')} onFile={(file) => void choose(file)} />
      {scope.stack === undefined && <TextField label={t('deploy.stack')} value={stack} onText={setStack} />}
      {isEncrypted && (
        <TextField label={text('passphrase')} isSecret error={error} value={passphrase} onText={setPassphrase} />
      )}
      {acceptNeeds !== undefined && (
        <CheckField label={text('acceptNeeds')} isChecked={acceptNeeds} onCheck={setAcceptNeeds} />
      )}
      {isEncrypted === false && <TextField label={t('volume.one')} value={volume} onText={setVolume} />}
    </ActionDialog>
  );
}
