import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import { readFields } from './proto-fields.ts';

// Field numbers from api/services/control/control.proto of BuildKit.
const STATUS = { vertexes: 1, logs: 3 };
const VERTEX = { digest: 1, name: 3, cached: 4, started: 5, completed: 6, error: 7 };
const LOG = { vertex: 1, data: 4 };

const LINE_LENGTH_MAX = 16_384;
/** Masking shorter values would hide ordinary output. */
const MASKED_LENGTH_MIN = 4;
const MASKS_MAX = 1_000;
/** The credential in a line of a file such as `.npmrc` or `.netrc`, or in a URL. A tool may print it alone. */
const CREDENTIAL = /(?:auth|token|password)"?[ \t]{0,8}[=: ][ \t]{0,8}"?([^\s"]+)|:([^\s:/@]+)@/i;
const INTERNAL_STEP = /^(\[internal\]|\[auth\]|copy \/context \/$)/;
/** Concurrent builds share the step that loads an image, so its stage and repository may be those of another team. */
const IMAGE_STEP = /^(?:\[[^\]]*\] )?FROM \S+@(sha256:[0-9a-f]+)$/;

interface Step {
  readonly number: number;
  readonly decoder: StringDecoder;
  /** The start of a line that has not ended. */
  pending: string;
  isDone: boolean;
}

/** Turns BuildKit's status messages into a log like that of `docker build --progress=plain`. */
export class ProgressPrinter {
  readonly #steps = new Map<string, Step>();
  readonly #masks: readonly string[];
  readonly #onLog: (text: string) => void;

  constructor(secrets: Iterable<Uint8Array>, onLog: (text: string) => void) {
    this.#onLog = onLog;
    this.#masks = [...secrets]
      .flatMap((value) => Buffer.from(value).toString().split('\n', MASKS_MAX))
      .flatMap((line) => [line.trim(), CREDENTIAL.exec(line)?.slice(1).join('') ?? ''])
      .filter((line) => line.length >= MASKED_LENGTH_MIN)
      .sort((a, b) => b.length - a.length)
      .slice(0, MASKS_MAX);
  }

  take(message: Uint8Array): void {
    const status = readFields(message);
    const vertexes = status.all(STATUS.vertexes).map(readFields);
    for (const vertex of vertexes)
      if (vertex.has(VERTEX.started)) this.#start(vertex.text(VERTEX.digest), vertex.text(VERTEX.name));
    for (const log of status.all(STATUS.logs).map(readFields))
      this.#output(log.text(LOG.vertex), Buffer.concat(log.all(LOG.data)));
    for (const vertex of vertexes.filter((each) => each.has(VERTEX.completed))) {
      const success = vertex.has(VERTEX.cached) ? 'CACHED' : 'DONE';
      this.#end(vertex.text(VERTEX.digest), vertex.has(VERTEX.error) ? `ERROR: ${vertex.text(VERTEX.error)}` : success);
    }
  }

  #start(digest: string, name: string): void {
    if (this.#steps.has(digest) || INTERNAL_STEP.test(name)) return;
    const step = { number: this.#steps.size + 1, decoder: new StringDecoder(), pending: '', isDone: false };
    this.#steps.set(digest, step);
    this.#print(step, name.replace(IMAGE_STEP, 'FROM $1'));
  }

  #output(digest: string, data: Buffer): void {
    const step = this.#steps.get(digest);
    if (step === undefined) return;
    step.isDone = false;
    const text = step.pending + step.decoder.write(data);
    const newline = text.lastIndexOf('\n');
    step.pending = text.slice(newline + 1);
    if (newline >= 0) this.#print(step, text.slice(0, newline));
    // The end of an overlong line is held back, because it may be the start of a secret.
    const heldLength = this.#masks[0]?.length ?? 0;
    if (step.pending.length <= LINE_LENGTH_MAX + heldLength) return;
    const masked = this.#mask(step.pending);
    const end = Math.max(0, masked.length - heldLength);
    step.pending = masked.slice(end);
    this.#print(step, masked.slice(0, end));
  }

  #end(digest: string, outcome: string): void {
    const step = this.#steps.get(digest);
    if (step === undefined || step.isDone) return;
    this.#print(step, step.pending === '' ? outcome : `${step.pending}\n${outcome}`);
    step.pending = '';
    step.isDone = true;
  }

  #mask(text: string): string {
    return this.#masks.reduce((rest, secret) => rest.replaceAll(secret, '***'), stripVTControlCharacters(text));
  }

  #print({ number }: Step, text: string): void {
    const masked = this.#mask(text);
    this.#onLog(`#${number} ${masked.replace(/\r$/, '').replace(/\r\n?|\n/g, `\n#${number} `)}\n`);
  }
}
