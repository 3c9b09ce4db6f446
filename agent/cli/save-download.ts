import { finished } from 'node:stream/promises';
import { exitCodes } from '../../protocol/errors.ts';
import { CliError } from './cli-error.ts';
import { saveFile, systemReason } from './local-file.ts';
import type { Session } from './session.ts';
import { byteProgress } from './view/byte-progress.ts';

const CHUNK_BYTES = 64 * 1_024;

/** Writes a response to a file, or to standard output if `output` is `-`, and shows the progress after `label`. Returns its size in bytes. */
export async function saveDownload(
  session: Session,
  content: AsyncIterable<Buffer>,
  output: string,
  label: string,
): Promise<number> {
  const { out } = session.io;
  using progress = output === '-' && out.isTty ? undefined : byteProgress(session, label);
  let sizeBytes = 0;
  async function* counted() {
    for await (const chunk of content) {
      sizeBytes += chunk.length;
      progress?.show(sizeBytes);
      yield chunk;
    }
  }
  try {
    if (output !== '-') await saveFile(counted(), output);
    else {
      for await (const chunk of counted()) {
        out.write(chunk);
        await out.whenWritable?.();
      }
    }
    return sizeBytes;
  } catch (cause) {
    if (session.signal.aborted || cause instanceof CliError) throw cause;
    throw new CliError(exitCodes.failed, `cannot download to ${output}: ${systemReason(cause)}`, { cause });
  }
}

/** Passes a gzip stream on, and fails unless it ends with its trailer. A proxy may hide that a response broke off. */
export async function* verifiedGzip(bytes: AsyncIterable<Buffer>, what: string): AsyncGenerator<Buffer> {
  const gunzip = process.getBuiltinModule('node:zlib').createGunzip({ chunkSize: CHUNK_BYTES }).resume();
  const checked = finished(gunzip);
  checked.catch(() => {});
  try {
    for await (const chunk of bytes) {
      await new Promise((resolve) =>
        gunzip.once('close', resolve).write(chunk, () => resolve(gunzip.off('close', resolve))),
      );
      if (gunzip.destroyed) break;
      yield chunk;
    }
    gunzip.end();
    await checked;
  } catch (cause) {
    throw new CliError(exitCodes.failed, `the ${what} broke off, and is incomplete`, { cause, next: 'shoal event ls' });
  }
}
