/** The programs that unpack a file, by its first bytes. `zstd` may start with a frame that has no data. */
const packers = [
  ['\x1f\x8b', 'gzip'],
  ['\x28\xb5\x2f\xfd', 'zstd'],
  ['\x50\x2a\x4d\x18', 'zstd'],
  ['\xfd7zXZ', 'xz'],
  ['BZh', 'bzip2'],
  ['\x04\x22\x4d\x18', 'lz4'],
  ['PK\x03\x04', 'unzip'],
  ['PGDMP', 'pg_restore'],
] as const;
const TAR_MAGIC_AT = 257;

/** Returns the program that unpacks a file, unless the engine's client can read it as it is. */
export const packerOf = (head: string) =>
  packers.find(([magic]) => head.startsWith(magic))?.[1] ??
  (['ustar\0', 'ustar  \0'].some((magic) => head.startsWith(magic, TAR_MAGIC_AT)) ? 'tar' : undefined);

/** Returns the text near the end of a complete dump. An SQL client would accept a file that was cut between two statements. */
export function endingOf(head: string): string | undefined {
  if (/^-- (MariaDB|MySQL) dump/m.test(head)) return '-- Dump completed';
  const title = /^-- PostgreSQL database (cluster )?dump\b/m.exec(head);
  return title === null ? undefined : `${title[0]} complete`;
}

/** Lists the databases in an archive of `mongodump`. After a magic number, it has one BSON document for each collection, and then -1. */
export function databasesInArchive(head: Buffer): { readonly names: string[]; readonly isComplete: boolean } {
  const names = new Set<string>();
  let at = 4;
  for (; at + 4 <= head.length && head.readInt32LE(at) > 4; at += head.readInt32LE(at)) {
    const [name = ''] = head.toString('utf8', at + 12, at + 76).split('\0');
    if (head.toString('latin1', at + 4, at + 8) === '\x02db\0') names.add(name);
  }
  return { names: [...names.difference(new Set(['', 'admin', 'config', 'local']))], isComplete: at + 4 <= head.length };
}
