import { useState } from 'preact/hooks';
import { databaseEngines } from '../../../../protocol/data/database-engines.ts';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import { call, open } from '../../../api/client.ts';
import { compressed, readWhole, saveFile, TRANSFER_MS } from '../../../api/files.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FileField } from '../../../ui/file-field.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { nameOf, paramsOf } from './display.tsx';

type Props = { readonly database: Database };

const POLL_MS = 500;

export function DumpDialog({ database }: Props) {
  const { stack, name, engine } = database;
  const download = async () => {
    const response = await open('dumpDatabase', { params: paramsOf(database), timeoutMs: TRANSFER_MS });
    const dump = await readWhole(response, databaseText('dumpBroken'));
    saveFile(dump, `${stack}-${name}-${new Date().toISOString().slice(0, 10)}.${databaseEngines[engine].extension}.gz`);
  };
  return (
    <ActionDialog
      title={`${databaseText('dump')}: ${nameOf(database)}`}
      action={databaseText('dump')}
      onSubmit={download}
    >
      <p>{databaseText('dumpHint', { name: nameOf(database) })}</p>
    </ActionDialog>
  );
}

/** Starts an import, and sends the dump once its server is ready. Returns the ID of the operation. */
async function importDump(database: Database, dump: Blob): Promise<string> {
  const params = paramsOf(database);
  let operation = await call('importDatabase', { params, body: {} });
  const awaitsDump = () => operation.waiting?.codedDetail?.code === 'databases.waiting-for-dump';
  while (operation.state === 'running' && operation.problem === undefined && !awaitsDump()) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    operation = await call('getOperation', { params: { operation: operation.id } });
  }
  const headers = { 'content-type': 'application/gzip' };
  if (awaitsDump())
    await call('uploadDatabaseDump', {
      params: { ...params, operation: operation.id },
      upload: dump,
      headers,
      timeoutMs: TRANSFER_MS,
    });
  return operation.id;
}

export function ImportDialog({ database }: Props) {
  const { name } = database;
  const [file, setFile] = useState<File>();
  const [typed, setTyped] = useState('');
  const start = async () => file && goTo(linkTo(['operations', await importDump(database, await compressed(file))]));
  return (
    <ActionDialog
      title={`${databaseText('import')}: ${nameOf(database)}`}
      action={databaseText('import')}
      isDanger
      canSubmit={file !== undefined && typed === name}
      onSubmit={start}
    >
      <p>{databaseText('importHint')}</p>
      <FileField label={databaseText('file')} hint={databaseText('fileHint')} onFile={setFile} />
      <TextField label={t('form.typeName', { name })} value={typed} onText={setTyped} />
    </ActionDialog>
  );
}
