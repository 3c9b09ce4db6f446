import { execFile } from 'node:child_process';
import { open, stat } from 'node:fs/promises';
import { promisify } from 'node:util';

/** The services that the installer sets up. */
export const SERVICES = [
  'shoal',
  'shoal-network',
  'shoal-ingress',
  'shoal-wireguard',
  'shoal-floating',
  'shoal-upgrade',
  'shoal-reboot',
] as const;
type Service = (typeof SERVICES)[number];

/** Returns the end of a service's log on this host: whole lines, at most 1 MiB. It is empty if there is no log. */
export type ReadServiceLog = (service: Service) => Promise<Uint8Array>;

const TAIL_BYTES = 1024 ** 2;
const JOURNAL_LINES = 5_000;
const JOURNAL_OPTIONS = { encoding: 'buffer', maxBuffer: 32 * TAIL_BYTES, timeout: 10_000 } as const;

/** Reads the installer's log file, or else the journal. */
export const readInstalledLog: ReadServiceLog = async (service) =>
  (await tailOfFile(`/var/log/shoal/${service}.log`)) ?? (await tailOfJournal(service));

/** Also finds the log of an agent that was started by hand, with its output redirected to a file. */
export const readServiceLog: ReadServiceLog = async (service) =>
  (service === 'shoal' ? await tailOfFile('/proc/self/fd/1') : undefined) ?? (await readInstalledLog(service));

async function tailOfFile(path: string): Promise<Buffer | undefined> {
  const stats = await stat(path).catch(() => undefined);
  if (!stats?.isFile()) return undefined;
  await using file = await open(path);
  const position = Math.max(0, stats.size - TAIL_BYTES - 1);
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(stats.size - position), position });
  return lastLines(buffer.subarray(0, bytesRead));
}

async function tailOfJournal(service: Service): Promise<Buffer> {
  const args = [`--unit=${service}`, `--lines=${JOURNAL_LINES}`, '--output=short-iso', '--all', '--quiet'];
  try {
    return lastLines((await promisify(execFile)('journalctl', args, JOURNAL_OPTIONS)).stdout);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
}

/** Never returns part of a line, since the end of a secret would not be recognized. */
function lastLines(text: Buffer): Buffer {
  if (text.length <= TAIL_BYTES) return text;
  const newline = text.indexOf('\n', text.length - TAIL_BYTES - 1);
  return text.subarray(newline === -1 ? text.length : newline + 1);
}
