import { posix } from 'node:path';
import { crc32 } from 'node:zlib';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { logSourceLimits } from '../../../../protocol/schemas/inspection/log-sources.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { matchesName, splitLines } from '../core/file-lines.ts';
import { decodePositions, encodePositions, type FilePosition, firstOffset, HEAD_BYTES } from '../core/file-position.ts';
import type { LoggingContainer, LogSink } from '../history/log-sink.ts';
import type { ContainerRoot, LogFile } from './container-root.ts';

/** After this many polls without growth, an unfinished line is complete, and a file that has lost its name is closed. */
const IDLE_POLLS = 5;
/** A file that appears within this many polls is not reported as missing. */
const MISSING_POLLS = 30;
const SKIP_NOTICE_POLLS = 60;
/** The container controls its files, so it must not be able to cause any number of notices. */
const NOTICES_PER_CONTAINER = 64;

export interface FileFollowerDeps {
  readonly container: LoggingContainer;
  readonly createdAtMs: number;
  readonly paths: readonly string[];
  readonly sink: LogSink;
  /** The positions in volumes, which the app's containers on this host share. Their polls must not overlap. */
  readonly volumePositions: Pick<Map<string, FilePosition>, 'get' | 'set'>;
  readonly notify: (message: Message) => void;
}

interface Followed {
  readonly file: LogFile;
  readonly position: FilePosition;
  /** The name under which it was first seen. */
  readonly source: string;
  sizeBytes: number;
  idlePolls: number;
}

/** Reads the log files of one container, across its restarts. Each poll reads at most one second's allowance. */
export class FileFollower {
  readonly #deps: FileFollowerDeps;
  /** The open files, oldest first, so that a rotated file is read before its successor. */
  readonly #followed = new Map<string, Followed>();
  /** The position text that the sink has for each name. */
  readonly #saved = new Map<string, string>();
  /** The positions from before this run of the agent or of the container, by inode. */
  readonly #restored = new Map<string, FilePosition>();
  readonly #notices = new Set<string>();
  readonly #skipped = new Map<string, number>();
  #polls = 0;
  #nextSkipNotice = 0;

  constructor(deps: FileFollowerDeps) {
    this.#deps = deps;
  }

  /** Looks for files and reads new lines. Returns false once the container has exited and its files are read. */
  async poll(root: ContainerRoot): Promise<boolean> {
    const isRunning = await root.refresh();
    const named = new Set<string>();
    for (const path of this.#deps.paths) await this.#find(root, path, named, isRunning);
    this.#polls += 1;
    this.#restored.clear();
    const behind: Followed[] = [];
    for (const [key, followed] of this.#followed) {
      await this.#measure(followed);
      if (followed.position.offset < followed.sizeBytes) behind.push(followed);
      else if (isRunning && !named.has(key) && followed.idlePolls >= IDLE_POLLS) {
        await this.#close(key, followed);
        this.#append(followed.source, []);
        this.#saved.delete(followed.source);
      }
    }
    for (const followed of behind) await this.#read(followed, 1 / behind.length, !isRunning);
    this.#reportSkipped(false);
    return isRunning || behind.some(({ position, sizeBytes }) => position.offset < sizeBytes);
  }

  /** Closes the files. A later poll continues at the saved positions. With `isLast`, what is still unread is reported as skipped. */
  async close(isLast = false): Promise<void> {
    for (const [key, followed] of this.#followed) {
      const { file, position, sizeBytes } = followed;
      if (isLast && file.volume === undefined) this.#skip(followed, sizeBytes - position.offset);
      await this.#close(key, followed);
    }
    this.#reportSkipped(true);
    this.#saved.clear();
    this.#polls = 0;
    this.#nextSkipNotice = 0;
  }

  async #close(key: string, { file }: Followed): Promise<void> {
    this.#followed.delete(key);
    await file[Symbol.asyncDispose]();
  }

  async #find(root: ContainerRoot, pattern: string, named: Set<string>, isRunning: boolean): Promise<void> {
    const { dir, base } = posix.parse(pattern);
    const refuse = (path: string, reason: Message) => isRunning && this.#refuse(path, reason);
    const isFirst = this.#polls === 0;
    const listed = isFirst || base.includes('*') ? await root.list(dir) : [];
    if ('reason' in listed && base.includes('*')) return void refuse(pattern, listed.reason);
    const all = 'reason' in listed ? [] : listed;
    // In reverse order, so that the limit leaves out the oldest of files with a date in their names.
    const names = base.includes('*')
      ? all
          .filter((name) => matchesName(base, name))
          .sort()
          .reverse()
      : [base];
    if (names.length === 0) refuse(pattern, msg('log-sources.missing'));
    const max = logSourceLimits.files;
    const tried = names.slice(0, max);
    if (names.length > max) refuse(pattern, msg('log-sources.too-many-files', { max }));
    if (isFirst) await this.#restore(root, dir, tried, all);
    for (const name of tried) {
      const path = posix.join(dir, name);
      const file = await root.open(path);
      if ('reason' in file) refuse(path, file.reason);
      else if (await this.#follow(file, path)) named.add(keyOf(file));
      else refuse(pattern, msg('log-sources.too-many-files', { max }));
    }
  }

  /** Loads the positions of these names, and finds the files that were rotated to `NAME.1` or the like in the meantime. */
  async #restore(root: ContainerRoot, directory: string, names: readonly string[], all: readonly string[]) {
    const { sink, container } = this.#deps;
    for (const name of names) {
      const source = posix.join(directory, name);
      const positions = new Map(decodePositions(await sink.position(container, source)));
      for (const [inode, position] of positions) this.#restored.set(inode, position);
      if (positions.size === 0) continue;
      const rotated = all.filter((other) => !names.includes(other) && other.startsWith(posix.parse(name).name));
      for (const other of rotated.slice(0, logSourceLimits.files)) {
        const file = await root.open(posix.join(directory, other));
        if ('reason' in file) continue;
        await (positions.has(file.inode) ? this.#follow(file, source) : file[Symbol.asyncDispose]());
      }
    }
  }

  /** Keeps a file open, unless it is already. Returns false if too many are. */
  async #follow(opened: LogFile, source: string): Promise<boolean> {
    const { volumePositions, container, createdAtMs } = this.#deps;
    await using stack = new AsyncDisposableStack();
    const file = stack.use(opened);
    const key = keyOf(file);
    if (this.#followed.has(key)) return true;
    if (this.#followed.size >= logSourceLimits.files) return false;
    const sharedKey = `${container.appUid} ${key}`;
    const restored = this.#restored.get(file.inode);
    let position = file.volume === undefined ? restored : (volumePositions.get(sharedKey) ?? restored);
    if (position === undefined) {
      position = { offset: 0, headSum: 0, isCutting: false };
      if (file.volume !== undefined) await seek(file, position, firstOffset(await file.stat(), createdAtMs));
    } else if (restored?.headSum === position.headSum && restored.offset > position.offset)
      Object.assign(position, restored);
    if (file.volume !== undefined) volumePositions.set(sharedKey, position);
    this.#followed.set(key, { file, position, source, sizeBytes: 0, idlePolls: 0 });
    stack.move();
    this.#append(source, []);
    return true;
  }

  /** Starts over in a file that was truncated, and skips a backlog that is too large. */
  async #measure(followed: Followed): Promise<void> {
    const { file, position } = followed;
    const { sizeBytes } = await file.stat();
    followed.idlePolls = sizeBytes === followed.sizeBytes ? followed.idlePolls + 1 : 0;
    followed.sizeBytes = sizeBytes;
    const head = await readHead(file, position.offset);
    if (sizeBytes < position.offset) await seek(file, position, 0);
    // Zeros mean that the writer continues at its old offset.
    else if (crc32(head) !== position.headSum) await seek(file, position, head[0] === 0 ? position.offset : 0);
    if (sizeBytes - position.offset <= logSourceLimits.backlogBytes) return;
    this.#skip(followed, sizeBytes - position.offset);
    await seek(file, position, sizeBytes);
  }

  async #read({ file, position, source, sizeBytes, idlePolls }: Followed, share: number, hasExited: boolean) {
    if (!this.#deps.sink.hasRoom(this.#deps.container)) return;
    const { offset } = position;
    const bytes = await file.read(offset, Math.min(sizeBytes - offset, Math.floor(logSourceLimits.bytesPerS * share)));
    const isFinal = offset + bytes.length === sizeBytes && (hasExited || idlePolls >= IDLE_POLLS);
    const maxLines = logSourceLimits.linesPerS * share;
    const { lines, consumedBytes, isCutting } = splitLines(bytes, { isCutting: position.isCutting, isFinal, maxLines });
    // Continues the checksum with the bytes that were read, because the file may have been truncated since.
    const head = bytes.subarray(0, Math.max(0, Math.min(consumedBytes, HEAD_BYTES - offset)));
    const headSum = head.length === 0 ? position.headSum : crc32(head, position.headSum);
    Object.assign(position, { offset: offset + consumedBytes, headSum, isCutting });
    this.#append(source, lines);
  }

  #append(source: string, lines: Parameters<LogSink['append']>[2]): void {
    const files = [...this.#followed.values()].filter((each) => each.source === source);
    const text = encodePositions(files.map(({ file, position }) => [file.inode, position]));
    if (lines.length === 0 && this.#saved.get(source) === text) return;
    this.#saved.set(source, text);
    this.#deps.sink.append(this.#deps.container, source, lines, text);
  }

  #refuse(path: string, reason: Message): void {
    const isMissing = reason.code === 'log-sources.missing';
    // A name is also missing for a moment during a rotation.
    if (isMissing && this.#polls !== MISSING_POLLS) return;
    const key = `${reason.code} ${path}`;
    if (this.#notices.has(key) || this.#notices.size >= NOTICES_PER_CONTAINER) return;
    this.#notices.add(key);
    this.#deps.notify(msg('log-sources.not-collected', { path, reason }));
  }

  #skip({ source }: Followed, bytes: number): void {
    if (bytes > 0) this.#skipped.set(source, (this.#skipped.get(source) ?? 0) + bytes);
  }

  #reportSkipped(isDue: boolean): void {
    if (this.#skipped.size === 0 || !(isDue || this.#polls >= this.#nextSkipNotice)) return;
    for (const [path, bytes] of this.#skipped)
      this.#deps.notify(msg('log-sources.skipped', { path, size: formatBytes(bytes) }));
    this.#skipped.clear();
    this.#nextSkipNotice = this.#polls + SKIP_NOTICE_POLLS;
  }
}

const keyOf = ({ volume = '', inode }: LogFile): string => `${volume} ${inode}`;
const readHead = (file: LogFile, offset: number): Promise<Buffer> => file.read(0, Math.min(offset, HEAD_BYTES));

/** Continues with the first line that starts at `offset` or later. */
async function seek(file: LogFile, position: FilePosition, offset: number): Promise<void> {
  const [before = 0] = offset === 0 ? [] : await file.read(offset - 1, 1);
  const headSum = crc32(await readHead(file, offset));
  Object.assign(position, { offset, headSum, isCutting: before !== 0 && before !== 0x0a });
}
