import { spawnSync } from 'node:child_process';

/** Only minisign reads the secret key. It asks for the key's password, if there is one. */
function minisign(...args: string[]): void {
  const { error, status } = spawnSync('minisign', args, { stdio: 'inherit' });
  if (error !== undefined)
    throw new Error(`cannot run minisign (${error.message}). Install it: apt-get install minisign`);
  if (status !== 0)
    throw new Error('minisign failed. --sign-key needs a secret key from "minisign -G", and its password');
}

export const writePublicKey = (secretKeyFile: string, file: string): void =>
  minisign('-R', '-s', secretKeyFile, '-p', file);

/** Writes FILE.minisig. minisign's default comment has the time, which would make the result differ between builds. */
export const sign = (secretKeyFile: string, file: string, version: string): void =>
  minisign('-S', '-s', secretKeyFile, '-m', file, '-t', `Shoal ${version}`);
