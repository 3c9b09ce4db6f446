import { ShoalError } from '../errors.ts';
import { msg } from '../messages/message.ts';

/* A backup file is the archive from `downloadBackup`, encrypted with a passphrase in the age format (age-encryption.org/v1). */

/** The archive ends with its summary as JSON, padded to this size, so a client can check it without parsing the rest. */
export const SUMMARY_BYTES = 256;
export const PASSPHRASE_LENGTH_MIN = 12;

export interface BackupSummary {
  /** Layers and volumes that were left out because no reachable place has them. */
  readonly missingBlobs: number;
  /** Images that were left out because the user may not pull them. */
  readonly deniedImages: number;
}

/**
 * Encrypts an archive. Clients do this, so the passphrase never leaves the user's machine.
 *
 * @param onSummary called at the end of a complete archive. If the archive is incomplete, the returned stream fails instead
 */
export async function encryptBackup(
  archive: ReadableStream<Uint8Array>,
  passphrase: string,
  onSummary: (summary: BackupSummary) => void = () => {},
): Promise<ReadableStream<Uint8Array>> {
  let tail: number[] = [];
  const checked = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      tail = [...tail, ...chunk.subarray(-SUMMARY_BYTES)].slice(-SUMMARY_BYTES);
      controller.enqueue(chunk);
    },
    flush() {
      const text = String.fromCharCode(...tail);
      if (!text.startsWith('{"type":"end",')) throw new Error('the agent ended the download early');
      const { missingBlobs, deniedImages }: BackupSummary = JSON.parse(text);
      onSummary({ missingBlobs, deniedImages });
    },
  });
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  return encrypter.encrypt(archive.pipeThrough(checked));
}

/** Decrypts a backup file. Every chunk is authenticated. It and its stream throw ShoalError invalid-request, or a system error. */
export async function decryptBackup(
  file: ReadableStream<Uint8Array>,
  passphrase: string,
): Promise<ReadableStream<Uint8Array>> {
  const { Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase);
  // age tries identities in order, so it reaches this one only if the passphrase did not match.
  decrypter.addIdentity({
    unwrapFileKey() {
      throw new ShoalError('invalid-request', msg('backups.wrong-passphrase'));
    },
  });
  const reader = (await decrypter.decrypt(file).catch(rethrowAsDamaged)).getReader();
  return new ReadableStream({
    async pull(controller) {
      const next = await reader.read().catch(rethrowAsDamaged);
      if (next.done) controller.close();
      else controller.enqueue(next.value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
}

function rethrowAsDamaged(error: unknown): never {
  if (error instanceof ShoalError || (error instanceof Error && 'syscall' in error)) throw error;
  throw new ShoalError('invalid-request', msg('backups.damaged'));
}
