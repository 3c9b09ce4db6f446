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

/** The script for `publishVersion` that lets `movePostgresClock` work. The library and the time are in the volume, so they follow a move. */
export const POSTGRES_WITH_CLOCK = `if [ "$2" = postgres ] && [ -e $PGDATA/faketime ]; then
  shift
  set -- gosu postgres env LD_PRELOAD=$PGDATA/libfaketime.so.1 FAKETIME_TIMESTAMP_FILE=$PGDATA/faketime \\
    FAKETIME_CACHE_DURATION=1 NO_FAKE_STAT=1 ${OPTIONS} "$@"
fi`;

/** Returns a script for a host that moves the time of a PostgreSQL container, if it has that. The first time, the server must restart. */
export const movePostgresClock = (name: string, days: number): string => `for id in $(docker ps -qf name=${name}); do
  docker exec -i -u postgres $id sh -c 'cd $PGDATA; echo +${days}d >next; mv next faketime; [ -e libfaketime.so.1 ] || cat >libfaketime.so.1' \\
    </usr/lib/$(uname -m)-linux-gnu/faketime/libfaketime.so.1
done`;
