/** A backup file is the archive from `exportBackup`, encrypted with a passphrase in the age format (age-encryption.org/v1). */

/** The archive ends with its summary as JSON, padded to this size, so a client can check it without parsing the rest. */
export const SUMMARY_BYTES = 256;
export const PASSPHRASE_LENGTH_MIN = 12;

export interface BackupSummary {
  readonly records: number;
  readonly blobs: number;
  /** Layers and snapshots that were left out because no reachable host has them. */
  readonly missingBlobs: number;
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
      const { records, blobs, missingBlobs }: BackupSummary = JSON.parse(text);
      onSummary({ records, blobs, missingBlobs });
    },
  });
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  return encrypter.encrypt(archive.pipeThrough(checked));
}
