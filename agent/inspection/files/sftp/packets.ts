// SFTP version 3: draft-ietf-secsh-filexfer-02, and section 4 of OpenSSH's PROTOCOL file.
import { type DirectoryEntry, type FileInfo, kindOf } from '../../../../protocol/inspection/file-tree.ts';

export const requests = {
  init: 1,
  open: 3,
  close: 4,
  read: 5,
  write: 6,
  lstat: 7,
  fstat: 8,
  setstat: 9,
  fsetstat: 10,
  opendir: 11,
  readdir: 12,
  remove: 13,
  mkdir: 14,
  rmdir: 15,
  realpath: 16,
  stat: 17,
  rename: 18,
  readlink: 19,
  symlink: 20,
  extended: 200,
};
export const statuses = { ok: 0, eof: 1, noSuchFile: 2, denied: 3, failure: 4, badMessage: 5, unsupported: 8 };
export const openFlags = { write: 2, append: 4, create: 8, truncate: 16, exclusive: 32 };
const attributeFlags = { size: 1, owner: 2, mode: 4, times: 8 };
export const POSIX_RENAME = 'posix-rename@openssh.com';

/** A number is sent as uint32, a bigint as uint64, and the others with their length. */
type Field = number | bigint | string | Buffer;
export type Reply = readonly [type: number, ...fields: Field[]];
export type Attributes = ReturnType<PacketReader['attributes']>;

/** Reads the fields of a request in order. Methods throw RangeError if the packet is too short. */
export class PacketReader {
  #rest: Buffer;

  constructor(fields: Buffer) {
    this.#rest = fields;
  }

  uint32(): number {
    return this.#take(4).readUInt32BE();
  }

  uint64(): number {
    return Number(this.#take(8).readBigUInt64BE());
  }

  bytes(): Buffer {
    return this.#take(this.uint32());
  }

  text(): string {
    return this.bytes().toString();
  }

  attributes() {
    const flags = this.uint32();
    return {
      sizeBytes: flags & attributeFlags.size ? this.uint64() : undefined,
      owner: flags & attributeFlags.owner ? ([this.uint32(), this.uint32()] as const) : undefined,
      mode: flags & attributeFlags.mode ? this.uint32() & 0o7777 : undefined,
      // The access time comes first.
      modifiedAtMs: flags & attributeFlags.times ? this.#take(8).readUInt32BE(4) * 1_000 : undefined,
    };
  }

  #take(length: number): Buffer {
    if (length > this.#rest.length) throw new RangeError('the packet is too short');
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }
}

/** Encodes a packet with its length. */
export const encodePacket = (id: number, [type, ...fields]: Reply): Buffer =>
  encode(Buffer.concat([Buffer.of(type), ...[id, ...fields].map(encode)]));

function encode(field: Field): Buffer {
  if (typeof field === 'string') return encode(Buffer.from(field));
  if (typeof field === 'object') return Buffer.concat([encode(field.length), field]);
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(field));
  return typeof field === 'bigint' ? bytes : bytes.subarray(4);
}

/** The response to `init`. It has the version in place of an id. */
export const VERSION_PACKET = encodePacket(3, [2, POSIX_RENAME, '1']);

export const replies = {
  status: (status: number, text = ''): Reply => [101, status, text, 'en'],
  handle: (handle: string): Reply => [102, handle],
  data: (data: Buffer): Reply => [103, data],
  path: (path: string): Reply => [104, 1, path, path, 0],
  entries: (entries: readonly DirectoryEntry[]): Reply => [
    104,
    entries.length,
    ...entries.flatMap((entry) => [entry.name, longName(entry), ...attributesOf(entry)]),
  ],
  attributes: (info: FileInfo): Reply => [105, ...attributesOf(info)],
};

function attributesOf({ sizeBytes, uid, gid, mode, modifiedAtMs }: FileInfo): Field[] {
  const flags = attributeFlags.size | attributeFlags.owner | attributeFlags.mode | attributeFlags.times;
  return [flags, BigInt(sizeBytes), uid, gid, mode, modifiedAtMs / 1_000, modifiedAtMs / 1_000];
}

/** Formats a line of `ls -l`, which some clients parse. */
function longName(entry: DirectoryEntry): string {
  const { mode, uid, gid, sizeBytes, modifiedAtMs, name } = entry;
  const type = { directory: 'd', symlink: 'l', file: '-', other: '?' }[kindOf(entry) ?? 'other'];
  const permissions = [...'rwxrwxrwx'].map((letter, at) => (mode & (0o400 >> at) ? letter : '-')).join('');
  const [, day, month, year] = new Date(modifiedAtMs).toUTCString().split(' ');
  const numbers = [uid, gid, sizeBytes].map((number) => String(number).padStart(8)).join(' ');
  return `${type}${permissions} 1 ${numbers} ${month} ${day}  ${year} ${name}`;
}
