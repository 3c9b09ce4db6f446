import { open } from 'node:fs/promises';
import { PassThrough, pipeline, Readable } from 'node:stream';
import type { Command } from 'commander';
import { isSequential, type Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { ApiError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { systemReason } from '../../local-file.ts';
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
    .description('Replace all data of a database with a dump, and keep the old volume')
    .argument('<stack/database>')
    .argument('<file>', "A dump, with or without gzip, or '-' for standard input");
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

async function importDump(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [text, path] = positionals(args);
  const params = parseDatabase(text);
  await confirm(session, flags, text, `This replaces all data of ${text}. The old data is kept in its volume.`);
  const file = await openGzip(session, path);
  const api = await session.api();
  const { id: operation } = await api.call('importDatabase', { params, body: {} });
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
  await watchOperation(session, operation).finally(() => file.destroy());
  session.info(`the old volume is kept; shoal db show ${text} lists it`);
  const { engine } = await api.call('getDatabase', { params });
  if (engine !== 'redis' && engine !== 'valkey')
    session.info(
      `the connection string names the database app, which is empty if the dump had other names; check it with: shoal db shell ${text}`,
    );
}

const awaitsDump = (operation: Operation): boolean =>
  isSequential(operation) && operation.waiting?.codedDetail?.code === 'databases.waiting-for-dump';

async function isWaiting(api: Api, operation: string): Promise<boolean> {
  for await (const message of api.stream('watchOperation', { params: { operation } }))
    if (message.event === 'operation' && (awaitsDump(message.data) || message.data.problem))
      return awaitsDump(message.data);
  throw new Error('lost the updates of the operation');
}

/** Opens a dump, and compresses it unless it is a gzip file. */
async function openGzip({ io }: Session, path: string): Promise<Readable> {
  const name = path === '-' ? 'standard input' : path;
  const chunks: Buffer[] = [];
  let rest: AsyncIterator<string | Buffer>;
  try {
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
