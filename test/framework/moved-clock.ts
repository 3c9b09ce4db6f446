import { readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { vi } from 'vitest';

const BIN = resolve(import.meta.dirname, '../../bin');
const LIBRARY = "LD_PRELOAD='/usr/$LIB/faketime/libfaketimeMT.so.1'";
const OPTIONS = 'FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0';

/**
 * Moves the time of the agents and CLIs that `scripts/cluster` starts from now on, with libfaketime. Docker, the containers, restic and
 * the services of the container network keep the real time. `vi.unstubAllEnvs` undoes it.
 *
 * @param folder gets the wrapper of `shoal`
 */
export async function moveClocks(folder: string, days: number): Promise<void> {
  for (const name of await readdir(BIN)) {
    await rm(join(folder, name), { force: true });
    if (name !== 'shoal') await symlink(join(BIN, name), join(folder, name));
  }
  const wrapper = `#!/bin/sh\n${LIBRARY} FAKETIME=+${days}d ${OPTIONS} exec ${BIN}/shoal "$@"\n`;
  await writeFile(join(folder, 'shoal'), wrapper, { mode: 0o755 });
  vi.stubEnv('SHOAL_BIN', join(folder, 'shoal'));
}
