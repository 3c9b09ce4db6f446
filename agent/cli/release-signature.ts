import { exitCodes } from '../../protocol/errors.ts';
import { checkSignature, parsePublicKey } from '../../protocol/fleet/minisign.ts';
import type { ReleaseSignature } from '../../protocol/schemas/fleet/release.ts';
import { CliError, usageError } from './cli-error.ts';
import { readLocal } from './local-file.ts';
import type { Session } from './session.ts';
import type { LocalRelease } from './verified-archives.ts';

const KEY_FILE_BYTES_MAX = 4_096;

/** Returns a minisign public key, given the key itself or its file. */
export function readReleaseKey(keyOrFile: string): string {
  const key = parsePublicKey(keyOrFile) ?? parsePublicKey(readLocal(keyOrFile, KEY_FILE_BYTES_MAX).toString());
  if (key !== undefined) return key;
  throw usageError(`${keyOrFile} is not a minisign public key`, 'give the .pub file, or its line that starts with RW');
}

/**
 * Returns the signature for the agents to verify, or warns that there is none. It fails before the upload, in which a forged
 * archive would replace the real one.
 */
export async function signatureToSend(
  session: Session,
  { checksums, signature }: LocalRelease,
  canBeUnverified: boolean,
): Promise<ReleaseSignature | undefined> {
  const warn = (text: string) => void session.io.err.write(`warning: ${text}\n`);
  const key = (await (await session.api()).call('getSettings'))['release-key']?.publicKey;
  if (key === undefined) {
    const state = signature === undefined ? 'unsigned' : 'not verified';
    return warn(
      `the release is ${state}, and this mesh has no pinned key. To pin one: shoal setting set release-key --key KEY`,
    );
  }
  if (signature !== undefined) {
    const result = checkSignature(key, checksums, signature);
    if (result === 'valid') return { checksums, signature };
    if (result === 'invalid')
      throw new CliError(
        exitCodes.failed,
        'SHA256SUMS does not match its signature: the release was damaged or tampered with',
        {
          next: 'download the release again',
        },
      );
  }
  const found = signature === undefined ? 'has no SHA256SUMS.minisig' : 'is signed with another key';
  const problem = `the release ${found}, but this mesh has pinned the key ${key}`;
  if (canBeUnverified) return warn(problem);
  throw new CliError(exitCodes.conflict, problem, {
    next: "pin the publisher's new key (shoal setting set release-key --key KEY), or accept this release (shoal mesh upgrade --allow-unverified)",
  });
}
