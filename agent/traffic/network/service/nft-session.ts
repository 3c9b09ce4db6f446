import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { loadTable } from './kernel.ts';

/** An idle service should run no program, so nft ends this long after the last update. That also ends an nft that hangs. */
const IDLE_MS = 15_000;
/** The memory of nft grows with every update, so it is replaced after this many. */
const UPDATES_MAX = 1_000;
/** nft prints nothing on success. This is not a command, so its error shows that the line before it is done. */
const END = 'end_of_update';

/** A running `nft --interactive`. */
class Nft {
  readonly #child = spawn('nft', ['--interactive'], {
    env: { ...process.env, HOME: '/nonexistent' },
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  readonly #errorLines = createInterface(this.#child.stderr)[Symbol.asyncIterator]();
  readonly #idle = setTimeout(() => this.stop(), IDLE_MS);
  #updates = 0;
  /** Whether it can take another update. */
  isOpen = true;

  constructor() {
    for (const source of [this.#child, this.#child.stdin]) source.on('error', () => this.stop());
    this.#child.on('exit', () => this.stop());
  }

  /** Runs a file as one transaction. nft reads its input byte by byte, which would be slow for the script itself. Resolves to whether it has succeeded. */
  async run(path: string): Promise<boolean> {
    this.#idle.refresh();
    this.#child.stdin.write(`include "${path}"\n${END}\n`);
    let errors = 0;
    for (let line = await this.#errorLines.next(); !line.done; line = await this.#errorLines.next()) {
      if (/error/i.test(line.value)) errors += 1;
      if (!line.value.includes(END)) continue;
      if (errors !== 1 || ++this.#updates >= UPDATES_MAX) this.stop();
      return errors === 1;
    }
    return false;
  }

  stop(): void {
    this.isOpen = false;
    clearTimeout(this.#idle);
    this.#child.kill('SIGKILL');
  }
}

/** Runs the updates of all tables in one nft process. Starting nft, and the kernel's wait when it exits, take longer than an update itself. */
export class NftSession {
  readonly #turns = new Limiter(1);
  #nft: Nft | undefined;
  #isUsable = true;
  readonly #path: string;

  /** @param directory the service's state directory, which is in memory */
  constructor(directory: string) {
    this.#path = join(directory, 'update.nft');
  }

  /** Runs a script that fails if it is run twice. @throws ShoalError not-ready */
  run(script: string): Promise<void> {
    return this.#turns.run(async () => {
      if (!this.#isUsable || /^table /m.test(script)) return loadTable({ script });
      if (!this.#nft?.isOpen) this.#nft = new Nft();
      writeFileSync(this.#path, script, { mode: 0o600 });
      if (await this.#nft.run(this.#path)) return;
      // This reports the error. If there is none, the interactive mode of this nft is at fault.
      await loadTable({ script });
      this.#isUsable = false;
    });
  }

  stop(): void {
    this.#nft?.stop();
  }
}
