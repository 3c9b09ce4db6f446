import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import type { Command } from 'commander';
import {
  type BackupSummary,
  decryptBackup,
  encryptBackup,
  PASSPHRASE_LENGTH_MIN,
} from '../../../../protocol/data/backup-file.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { ask, canAsk } from '../../ask.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { readText, saveFile, systemReason } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { leftOutText } from '../../view/backups.ts';
import { formatBytes } from '../../view/format.ts';
import { toCliError } from '../foundation/agent.ts';

const PASSPHRASE_MAX_BYTES = 4_096;
/** age derives the file's key with scrypt, which takes 256 MiB at its default work factor. The rest is for the transfer. */
const TRANSFER_MEMORY_BYTES = (256 + 32) * 1024 * 1024;
export const passphraseFlag = [
  '--passphrase-file <file>',
  "Read the passphrase from a file, or '-' for standard input (default: ask)",
] as const;

export interface PassphraseFlag {
  readonly passphraseFile?: string;
}

interface DownloadFlags extends PassphraseFlag {
  readonly output: string;
  readonly stack?: string;
  readonly allImages?: boolean;
}

/** Adds `download` and `upload` to `shoal backup`. */
export function addTransferCommands(backup: Command, handle: Handle): void {
  const download = backup
    .command('download')
    .description('Save a backup with its secrets, volumes and images to an encrypted file')
    .argument('<backup>')
    .requiredOption('-o, --output <file>', 'File to write')
    .option('--stack <stack>', 'Save only this stack of a backup of the mesh')
    .option('--all-images', 'For the whole mesh: also save the pushed images that were not deployed');
  handle(download.option(...passphraseFlag), downloadBackup);
  const upload = backup
    .command('upload')
    .description('Add the downloaded backup of any stack, also from another mesh, to the backups of a stack')
    .argument('<file>')
    .argument('<stack>', 'It need not exist, and is not changed')
    .option('--accept-needs', "Let the file add images to repositories outside the stack's namespace");
  handle(upload.option(...passphraseFlag), uploadBackup);
}

export async function readPassphrase(
  session: Session,
  { passphraseFile }: PassphraseFlag,
  prompt = 'Passphrase: ',
): Promise<string> {
  if (passphraseFile !== undefined)
    return (await readText(session.io.in, passphraseFile, PASSPHRASE_MAX_BYTES)).replace(/\r?\n$/, '');
  if (!canAsk(session)) throw usageError('a passphrase is required', 'use --passphrase-file FILE');
  return ask(session, prompt, { isHidden: true });
}

/** Refuses a transfer that would exhaust this machine's memory. On a small host, the kernel would kill the apps before the CLI. */
async function checkMemory({ io }: Session): Promise<void> {
  const meminfo = (await io.readMeminfo?.()) ?? '';
  if (!meminfo.includes('MemAvailable:')) return;
  const free = [...meminfo.matchAll(/^(?:MemAvailable|SwapFree): +(\d+) kB$/gm)];
  const freeBytes = free.reduce((sum, [, kiB]) => sum + Number(kiB) * 1024, 0);
  if (freeBytes >= TRANSFER_MEMORY_BYTES) return;
  throw new CliError(
    exitCodes.failed,
    `the encryption of a backup file needs ${formatBytes(TRANSFER_MEMORY_BYTES)} of memory, but this machine has only ${formatBytes(freeBytes)} free`,
    { next: 'run the command on your own computer, or use the console' },
  );
}

async function downloadBackup(session: Session, flags: DownloadFlags, args: readonly string[]): Promise<void> {
  const [backup] = positionals(args);
  const { output: file, stack, allImages } = flags;
  await checkMemory(session);
  const passphrase = await readPassphrase(session, flags);
  if (passphrase.length < PASSPHRASE_LENGTH_MIN)
    throw usageError(`the passphrase must have at least ${PASSPHRASE_LENGTH_MIN} characters`);
  if (flags.passphraseFile === undefined && passphrase !== (await readPassphrase(session, flags, 'Repeat it: ')))
    throw usageError('the passphrases do not match');
  const request = { params: { backup }, query: { stack, allImages } };
  const response = await (await session.api()).download('downloadBackup', request);
  let summary: BackupSummary = { missingBlobs: 0, deniedImages: 0 };
  // An earlier backup in this file may have the only copy of what is missing now.
  const finalPath = () => (summary.missingBlobs > 0 ? `${file}.incomplete` : file);
  try {
    const encrypted = await encryptBackup(ReadableStream.from(response), passphrase, (last) => {
      summary = last;
    });
    await saveFile(encrypted, file, finalPath);
  } catch (cause) {
    response.destroy();
    if (session.signal.aborted) throw cause;
    throw new CliError(exitCodes.failed, `cannot download to ${file}: ${systemReason(cause)}`, { cause });
  }
  const { missingBlobs, deniedImages } = summary;
  if (deniedImages > 0)
    session.warn(
      `the file lacks the images that you may not pull, ${deniedImages} in all. A mesh admin's download has them`,
    );
  if (missingBlobs > 0)
    throw new CliError(
      exitCodes.failed,
      `${missingBlobs} layers or volumes were unavailable, so the backup was saved as ${finalPath()}`,
      {
        next: "check 'shoal host ls' and the agent's log, then download it again",
      },
    );
  session.done(`saved ${backup} to ${file}`, { file, backup });
}

async function uploadBackup(
  session: Session,
  flags: PassphraseFlag & { readonly acceptNeeds?: boolean },
  args: readonly string[],
) {
  const [file, name] = positionals(args);
  const stack = parseName(name, 'stack');
  await checkMemory(session);
  const passphrase = await readPassphrase(session, flags);
  // The client would report an error of the request body as a broken connection.
  let failure: unknown;
  async function* decrypted() {
    try {
      yield* await decryptBackup(ReadableStream.from(createReadStream(file)), passphrase);
    } catch (error) {
      failure = error;
      throw error;
    }
  }
  const request = { params: { stack }, query: { acceptNeeds: flags.acceptNeeds } };
  const backup = await (await session.api())
    .upload('uploadBackup', () => Readable.from(decrypted()), request)
    .catch((error: unknown) => Promise.reject(failure ? toCliError(failure) : error));
  for (const { name, detail } of backup.failed) session.warn(`${name}: ${detail}`);
  for (const each of backup.leftOut) session.warn(`the file has no data of ${leftOutText(each)}`);
  for (const { detail } of backup.notices ?? []) session.warn(detail);
  session.done(`uploaded ${file} as the ${backup.state} backup ${backup.id} of ${stack}`, backup);
  if (session.options.quiet && !session.options.json) session.print(backup.id);
  session.suggest(`shoal restore ${stack} --backup ${backup.id}`);
}
