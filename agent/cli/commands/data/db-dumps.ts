import { open, stat } from 'node:fs/promises';
import { PassThrough, pipeline, Readable } from 'node:stream';
import type { Command } from 'commander';
import { importChoicesOf } from '../../../../protocol/data/import-choices.ts';
import { isSequential, type Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { ask, canAsk } from '../../ask.ts';
import { ApiError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { systemReason } from '../../local-file.ts';
import { localTree } from '../../local-tree.ts';
import { parseDatabase } from '../../parse/values.ts';
import { saveDownload, verifiedGzip } from '../../save-download.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';
import { watchOperation } from '../../watch.ts';

const CHUNK_BYTES = 64 * 1_024;
const ignore = () => {};

export function addDumpCommands(db: Command, handle: Handle): void {
  const dump = db
    .command('dump')
    .description("Save all data of a database, in the engine's own format and compressed with gzip")
    .argument('<stack/database>')
    .option('-o, --output <file>', "File to write, or '-' for standard output", '-');
  handle(dump, dumpDatabase);
  const load = db
    .command('import')
    .description('Replace all data of a database with a dump, and keep the old data')
    .argument('<stack/database>')
    .argument('<file>', "A dump, which may be compressed or a directory, or '-' for standard input")
    .option(
      '--database-name <name>',
      'The database of the dump that links use, which keeps its name (default: ask if it has several)',
    );
  handle(withConfirmFlags(load), importDump);
}

async function dumpDatabase(
  session: Session,
  { output }: { readonly output: string },
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  const params = parseDatabase(text);
  if (output === '-' && session.io.out.isTty)
    throw usageError('cannot write a dump to a terminal', 'use --output FILE');
  const response = await (await session.api()).download('dumpDatabase', { params });
  const sizeBytes = await saveDownload(session, verifiedGzip(response, 'dump'), output, `dumping ${text}:`);
  if (output !== '-')
    session.done(`${text} dumped to ${output} (${formatBytes(sizeBytes)})`, { file: output, sizeBytes });
}

async function importDump(
  session: Session,
  flags: ConfirmFlags & { readonly databaseName?: string },
  args: readonly string[],
): Promise<void> {
  const [text, path] = positionals(args);
  const params = parseDatabase(text);
  await confirm(session, flags, text, `This replaces all data of ${text}. The old data is kept in its volume.`);
  const file = await openGzip(session, path);
  const api = await session.api();
  const { id: operation } = await api.call('importDatabase', { params, body: { databaseName: flags.databaseName } });
  const upload = async () => {
    if (await isWaiting(api, operation))
      await api.upload('uploadDatabaseDump', () => file, { params: { ...params, operation } });
  };
  const uploading = upload().catch(async (error: unknown) => {
    if (session.signal.aborted) return;
    // The operation reports the errors of the server.
    if (!(error instanceof ApiError)) session.info(`the upload failed: ${systemReason(file.errored ?? error)}`);
    const { item } = await api.find('getOperation', { params: { operation } });
    if (item && awaitsDump(item)) await api.call('cancelOperation', { params: { operation }, body: {} });
  });
  uploading.catch(ignore);
  const until = ({ waiting }: Operation) => importChoicesOf(waiting).length > 0;
  const { waiting } = await watchOperation(session, operation, { until }).finally(() => file.destroy());
  const names = importChoicesOf(waiting);
  if (names.length > 0) {
    const databaseName = await chooseDatabase(session, names);
    if (databaseName === undefined) {
      await api.call('cancelOperation', { params: { operation }, body: {} });
      await watchOperation(session, operation, { isCancelExpected: true, isSilent: true });
      throw usageError(
        `choose which database of the dump the links should use: ${names.join(', ')}; nothing was changed`,
        `shoal db import ${text} ${path} --database-name NAME`,
      );
    }
    await api.call('importDatabase', { params, body: { operationId: operation, databaseName } });
    await watchOperation(session, operation);
  }
  session.info(`the old data is kept as an old copy; shoal db show ${text} lists it`);
}

/** Returns undefined without a terminal, or after an empty answer. */
async function chooseDatabase(session: Session, names: readonly string[]): Promise<string | undefined> {
  while (canAsk(session) && session.options.json !== true) {
    const name = (
      await ask(session, `Which database should the links use? (${names.join(', ')}; empty to cancel) `)
    ).trim();
    if (name === '' || names.includes(name)) return name || undefined;
  }
  return undefined;
}

const awaitsDump = (operation: Operation): boolean =>
  isSequential(operation) && operation.waiting?.codedDetail?.code === 'databases.waiting-for-dump';

async function isWaiting(api: Api, operation: string): Promise<boolean> {
  for await (const message of api.stream('watchOperation', { params: { operation } }))
    if (message.event === 'operation' && (awaitsDump(message.data) || message.data.problem))
      return awaitsDump(message.data);
  throw new Error('lost the updates of the operation');
}

/** Opens a dump, and compresses it unless it is a gzip file. A directory becomes a tar file. */
async function openGzip({ io }: Session, path: string): Promise<Readable> {
  const name = path === '-' ? 'standard input' : path;
  const chunks: Buffer[] = [];
  let rest: AsyncIterator<string | Buffer>;
  try {
    if (path !== '-' && (await stat(path)).isDirectory())
      return (await import('../../../../protocol/inspection/file-archive.ts')).packFiles(localTree, path);
    rest = (path === '-' ? io.in : (await open(path)).createReadStream())[Symbol.asyncIterator]();
    while (Buffer.concat(chunks).length < 2) {
      const { done, value } = await rest.next();
      if (done) break;
      chunks.push(Buffer.from(value));
    }
  } catch (error) {
    throw usageError(`cannot read ${name}: ${systemReason(error)}`);
  }
  const head = Buffer.concat(chunks);
  if (head.length === 0) throw usageError(`${name} is empty`);
  async function* all() {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  const isGzip = head[0] === 0x1f && head[1] === 0x8b;
  const encoder = isGzip
    ? new PassThrough()
    : process.getBuiltinModule('node:zlib').createGzip({ level: 1, chunkSize: CHUNK_BYTES });
  return pipeline(Readable.from(all(), { objectMode: false }), encoder, ignore);
}
