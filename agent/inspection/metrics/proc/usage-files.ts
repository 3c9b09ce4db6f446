/*
 * Parsers for the kernel's usage files. See proc(5), cgroups(7), and cgroup-v1 and cgroup-v2.rst in Documentation/admin-guide.
 * A missing value counts as 0, because kernels differ in what they report.
 */

const SECTOR_BYTES = 512;

/** Parses /proc/PID/cgroup into directories below /sys/fs/cgroup, by controller. The unified hierarchy has the empty key. */
export function cgroupDirectories(text: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, names, path] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
    if (names === undefined || path === undefined || path.split('/').includes('..')) continue;
    if (names === '') found.set('', path);
    else for (const name of names.split(',')) found.set(name, `${name}${path}`);
  }
  return found;
}

/** Returns the number in the line `KEY N` of a flat keyed file. */
export function keyed(text: string, key: string): number {
  return numberOf(new RegExp(`^${key}:?\\s+(\\d+)`, 'm').exec(text)?.[1]);
}

export const numberOf = (text: string | undefined): number => (text === undefined ? 0 : Number(text.trim()) || 0);

/** Sums the received and sent bytes of the selected interfaces in /proc/PID/net/dev. */
export function networkBytes(
  text: string,
  isCounted = (name: string) => name !== 'lo',
): { readonly receivedBytes: number; readonly sentBytes: number } {
  let receivedBytes = 0;
  let sentBytes = 0;
  for (const line of text.split('\n')) {
    const [, name, rest = ''] = /^\s*([^:\s]+):\s*(.*)$/.exec(line) ?? [];
    if (name === undefined || !isCounted(name)) continue;
    const numbers = rest.split(/\s+/);
    receivedBytes += numberOf(numbers[0]);
    sentBytes += numberOf(numbers[8]);
  }
  return { receivedBytes, sentBytes };
}

/** Sums the bytes in `blkio.throttle.io_service_bytes`, whose lines look like `8:0 Read 4096`. */
export function blkioBytes(text: string): { readonly readBytes: number; readonly writtenBytes: number } {
  return { readBytes: sum(text, /^\S+ Read (\d+)$/gm), writtenBytes: sum(text, /^\S+ Write (\d+)$/gm) };
}

/** Sums the bytes in `io.stat`, whose lines look like `8:0 rbytes=1 wbytes=2 ...`. */
export function ioStatBytes(text: string): { readonly readBytes: number; readonly writtenBytes: number } {
  return { readBytes: sum(text, /\brbytes=(\d+)/g), writtenBytes: sum(text, /\bwbytes=(\d+)/g) };
}

/** Sums the bytes of whole disks in /proc/diskstats. Partitions are skipped, because they would be counted twice. */
export function diskBytes(text: string): { readonly readBytes: number; readonly writtenBytes: number } {
  let readBytes = 0;
  let writtenBytes = 0;
  for (const line of text.split('\n')) {
    const [, , name = '', , , read, , , , written] = line.trim().split(/\s+/);
    if (!/^(sd[a-z]+|vd[a-z]+|xvd[a-z]+|nvme\d+n\d+|mmcblk\d+)$/.test(name)) continue;
    readBytes += numberOf(read) * SECTOR_BYTES;
    writtenBytes += numberOf(written) * SECTOR_BYTES;
  }
  return { readBytes, writtenBytes };
}

/** Returns the total busy time of all cores from /proc/stat, in ticks of 10 ms. */
export function busyTicks(text: string): number {
  const [user = 0, nice = 0, system = 0, , , irq = 0, softIrq = 0, steal = 0] = (/^cpu\s+(.*)$/m.exec(text)?.[1] ?? '')
    .split(/\s+/)
    .map(Number);
  return user + nice + system + irq + softIrq + steal;
}

function sum(text: string, pattern: RegExp): number {
  let total = 0;
  for (const [, value] of text.matchAll(pattern)) total += numberOf(value);
  return total;
}
