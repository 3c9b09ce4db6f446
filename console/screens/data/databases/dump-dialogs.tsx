import { useState } from 'preact/hooks';
import { databaseEngines } from '../../../../protocol/database-engines.ts';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import { call, open } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { unreachable } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { nameOf, paramsOf } from './display.tsx';

type Props = { readonly database: Database };

const TRANSFER_MS = 24 * 3_600_000;
const POLL_MS = 500;

export function DumpDialog({ database }: Props) {
  const { stack, name, engine } = database;
  const download = async () => {
    const response = await open('dumpDatabase', { params: paramsOf(database), timeoutMs: TRANSFER_MS });
    let dump: Blob;
    try {
      dump = await response.blob();
      // Behind a proxy, only the missing gzip trailer may show that a dump broke off.
      await dump.stream().pipeThrough(new DecompressionStream('gzip')).pipeTo(new WritableStream());
    } catch {
      throw unreachable(databaseText('dumpBroken'));
    }
    saveFile(dump, `${stack}-${name}-${new Date().toISOString().slice(0, 10)}.${databaseEngines[engine].extension}.gz`);
  };
  return (
    <ActionDialog title={nameOf(database)} action={databaseText('dump')} onSubmit={download}>
      <p>{databaseText('dumpHint', { name: nameOf(database) })}</p>
    </ActionDialog>
  );
}

async function compressed(file: File): Promise<Blob> {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  if (first === 0x1f && second === 0x8b) return file;
  return new Response(file.stream().pipeThrough(new CompressionStream('gzip'))).blob();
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
      title={nameOf(database)}
      action={databaseText('import')}
      isDanger
      canSubmit={file !== undefined && typed === name}
      onSubmit={start}
    >
      <p>{databaseText('importHint')}</p>
      <Field label={databaseText('file')}>
        {(inputProps) => (
          <input {...inputProps} type="file" onChange={({ currentTarget }) => setFile(currentTarget.files?.[0])} />
        )}
      </Field>
      <TextField label={t('form.typeName', { name })} value={typed} onText={setTyped} />
    </ActionDialog>
  );
}
