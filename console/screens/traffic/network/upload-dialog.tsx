import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FileField } from '../../../ui/file-field.tsx';
import { TextField } from '../../../ui/text-field.tsx';

/** Larger files are not read. The API's own limit is lower. */
const FILE_BYTES_MAX = 1024 ** 2;

const isUsable = (file: File | undefined): file is File => file !== undefined && file.size <= FILE_BYTES_MAX;

/** Uploads a certificate and its key from files, so that the key never appears on the screen. */
export function UploadDialog() {
  const [name, setName] = useState('');
  const [certificate, setCertificate] = useState<File>();
  const [key, setKey] = useState<File>();
  return (
    <ActionDialog
      title={t('certificate.upload')}
      action={t('certificate.uploadAction')}
      canSubmit={isName(name) && isUsable(certificate) && isUsable(key)}
      onSubmit={async () => {
        if (!isUsable(certificate) || !isUsable(key)) return;
        const body = { certPem: await certificate.text(), keyPem: await key.text() };
        await call('putCertificate', { params: { certificate: name }, body });
        refresh('listCertificates');
      }}
    >
      <TextField
        label={t('form.name')}
        hint={t('certificate.nameHint')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        onText={setName}
      />
      <PemField kind="chain" file={certificate} onFile={setCertificate} />
      <PemField kind="key" file={key} onFile={setKey} />
    </ActionDialog>
  );
}

interface PemFieldProps {
  readonly kind: 'chain' | 'key';
  readonly file: File | undefined;
  readonly onFile: (file: File | undefined) => void;
}

const PemField = ({ kind, file, onFile }: PemFieldProps) => (
  <FileField
    label={t(`certificate.${kind}`)}
    hint={t(`certificate.${kind}Hint`)}
    error={file === undefined || isUsable(file) ? undefined : t('certificate.tooLarge')}
    onFile={onFile}
  />
);
