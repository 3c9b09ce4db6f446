import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { makePrivateDirectory, readIfPresent, writePrivateFile } from '../../foundation/lib/local-files.ts';
import type { Maintainer } from './maintainer.ts';

/** The only folder that shoal-reboot.path watches. */
const WATCHED = '/var/lib/shoal/reboot';
const BOOT_ID = '/proc/sys/kernel/random/boot_id';

const linesOf = async (path: string) => (await readIfPresent(path))?.toString().split('\n') ?? [];

/** In a system container such as LXC, the agent's sandbox has a /proc of its own, which shows the boot ID of the outer machine. */
async function readBootId(): Promise<string> {
  const [bootId = ''] = await linesOf(existsSync(`/proc/1/root${BOOT_ID}`) ? `/proc/1/root${BOOT_ID}` : BOOT_ID);
  return bootId;
}

/** Debian writes /run/reboot-required only if unattended-upgrades is installed. dpkg keeps a file's mtime, but not its ctime. */
async function hasNewKernel(): Promise<boolean> {
  const bootMs = Date.now() - uptime() * 1_000;
  const names = (await readdir('/boot').catch(() => [])).filter((name) => name.startsWith('vmlinuz-'));
  const files = await Promise.all(names.map((name) => stat(join('/boot', name)).catch(() => undefined)));
  return files.some((file) => file !== undefined && file.ctimeMs > bootMs);
}

/** Talks to bin/shoal-reboot, which describes the files in `folder`. */
export const systemMaintainer = (folder: string): Maintainer => ({
  status: async () => ({
    bootId: await readBootId(),
    isSupported:
      folder === WATCHED && ['/run/systemd/system', '/etc/systemd/system/shoal-reboot.path'].every(existsSync),
    needsReboot: existsSync('/run/reboot-required') || (await hasNewKernel()),
  }),
  async resultOf(id) {
    if (existsSync(join(folder, 'request'))) return 'busy';
    const [ended, failure] = await linesOf(join(folder, 'result'));
    if (ended !== id) return undefined;
    return failure ? { failure: failure.slice(0, 400) } : {};
  },
  async request({ id, action, bootId }) {
    await makePrivateDirectory(folder);
    await writePrivateFile(join(folder, 'request'), `${id}\n${action}\n${bootId}\n`);
  },
});
