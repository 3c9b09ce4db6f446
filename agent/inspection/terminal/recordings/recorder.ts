import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Folder } from '../../../foundation/lib/folder.ts';
import { castEvent, castHeader } from '../core/asciicast.ts';

/** The longest time that output is buffered in memory before it is written to disk. */
const FLUSH_MS = 500;
const FLUSH_BYTES = 64 * 1024;
/** The part of the size limit that is reserved for the final marker. */
const END_BYTES = 1_024;

export interface RecorderDeps {
  readonly folder: Folder;
  readonly clock: Clock;
  readonly file: string;
  readonly tty: boolean;
  /** Called with the number of bytes after each write. */
  readonly onGrown: (bytes: number) => void;
  /** Called when the recording stops early. The shell keeps running. */
  readonly onCut: (reason: Message) => void;
}

/** Writes one recording: output, resizes and the exit code. Input is not recorded, because it may contain passwords. */
export class Recorder {
  readonly #deps: RecorderDeps;
  readonly #decoder = new TextDecoder();
  readonly #startedMs: number;
  #text = '';
  #bytes = 0;
  #isCut = false;
  #cancelFlush: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(deps: RecorderDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.monotonicMs();
  }

  /** Creates the file and writes its header. @throws ShoalError not-stored */
  async begin(metadata: { cols: number; rows: number; command: string; title: string }): Promise<void> {
    const { folder, clock, file, onGrown } = this.#deps;
    const { cols: width, rows: height, command, title } = metadata;
    const header = Buffer.from(castHeader({ width, height, startedAtMs: clock.nowMs(), command, title }));
    await folder.put(file, header);
    this.#bytes = header.length;
    onGrown(header.length);
  }

  async output(bytes: Uint8Array): Promise<void> {
    // Without a terminal, nothing converts LF to CRLF, which playback needs to return to the start of the line.
    const text = this.#decoder.decode(bytes, { stream: true });
    await this.#add('o', this.#deps.tty ? text : text.replace(/\r?\n/g, '\r\n'));
  }

  async resize(cols: number, rows: number): Promise<void> {
    await this.#add('r', `${cols}x${rows}`);
  }

  async end(code: number): Promise<void> {
    if (!this.#isCut) this.#text += this.#event('m', `exit ${code}`);
    await this.#flush();
  }

  async #add(code: 'o' | 'r', data: string): Promise<void> {
    if (this.#isCut || data === '') return;
    const line = this.#event(code, data);
    if (this.#bytes + this.#text.length + line.length > limits.recordingBytes - END_BYTES) {
      this.#cut(msg('terminal.recording-size-limit', { limit: formatBytes(limits.recordingBytes) }));
      return;
    }
    this.#text += line;
    if (this.#text.length >= FLUSH_BYTES) await this.#flush();
    else this.#cancelFlush ??= this.#deps.clock.after(FLUSH_MS, () => void this.#flush());
  }

  #event(code: 'o' | 'r' | 'm', data: string): string {
    return castEvent(this.#deps.clock.monotonicMs() - this.#startedMs, code, data);
  }

  #cut(reason: Message): void {
    this.#text += this.#event('m', `the rest is not recorded: ${formatMessage(reason)}`);
    this.#isCut = true;
    void this.#flush();
    this.#deps.onCut(reason);
  }

  /** Writes the buffered events to disk. Writes run one at a time, in order. */
  #flush(): Promise<void> {
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    const bytes = Buffer.from(this.#text);
    this.#text = '';
    this.#writing = this.#writing.then(() => this.#write(bytes));
    return this.#writing;
  }

  async #write(bytes: Buffer): Promise<void> {
    if (bytes.length === 0) return;
    const { folder, file, onGrown, onCut } = this.#deps;
    try {
      await folder.append(file, bytes);
      this.#bytes += bytes.length;
      onGrown(bytes.length);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      if (!this.#isCut) onCut(msg('terminal.recording-disk-failed'));
      this.#isCut = true;
    }
  }
}
