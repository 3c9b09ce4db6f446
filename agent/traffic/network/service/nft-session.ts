import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { loadTable } from './kernel.ts';

/** nft keeps every line in its history, and an idle service should run no program. The limit also ends an nft that hangs. */
const LIFETIME_MS = 10_000;
/** Interactive input is read byte by byte, which is slow for a longer script. */
const SHORT_BYTES = 8_192;
/** nft prints nothing on success. This is not a command, so its error shows that the line before it is done. */
const END = 'end_of_update';

/** Starts `nft --interactive`. Its `run` resolves to whether a line, which is one transaction, has succeeded. */
function startNft() {
  const env = { ...process.env, HOME: '/nonexistent' };
  const child = spawn('nft', ['--interactive'], {
    env,
    stdio: ['pipe', 'ignore', 'pipe'],
    timeout: LIFETIME_MS,
    killSignal: 'SIGKILL',
  });
  for (const source of [child, child.stdin]) source.on('error', () => child.kill('SIGKILL'));
  const lines = createInterface(child.stderr)[Symbol.asyncIterator]();
  const run = async (commands: string): Promise<boolean> => {
    child.stdin.write(`${commands}\n${END}\n`);
    let errors = 0;
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (/error/i.test(line.value)) errors += 1;
      if (line.value.includes(END)) return errors === 1;
    }
    return false;
  };
  return { run, stop: () => child.kill('SIGKILL'), usedUntilMs: performance.now() + LIFETIME_MS / 2 };
}

/** Runs a burst of updates in one nft process. Starting nft, and the kernel's wait when it exits, take longer than an update itself. */
export class NftSession {
  #nft: ReturnType<typeof startNft> | undefined;
  #isUsable = true;

  /** Runs a script that fails if it is run twice. Calls must not overlap. @throws ShoalError not-ready */
  async run(script: string): Promise<void> {
    if (!this.#isUsable || script.length > SHORT_BYTES || /^table /m.test(script)) return loadTable({ script });
    if (performance.now() > (this.#nft?.usedUntilMs ?? 0)) this.#stop();
    this.#nft ??= startNft();
    if (await this.#nft.run(script.trim().replaceAll('\n', '; '))) return;
    this.#stop();
    // This reports the error. If there is none, the interactive mode of this nft is at fault.
    await loadTable({ script });
    this.#isUsable = false;
  }

  #stop(): void {
    this.#nft?.stop();
    this.#nft = undefined;
  }
}
