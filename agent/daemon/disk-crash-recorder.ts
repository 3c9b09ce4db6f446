/*
 * Records how the agent's process ends, in these files:
 *
 * - `running` exists while an agent runs. While it traces, the first line has the latest trace. It is never synced: the page cache
 *   outlives a process, and after a power loss no key is to blame.
 * - `watchdog`, `heap` and `exception` are the signs of a death. The watchdog, Node.js and this file create them.
 * - `peak-memory` is written by bin/shoal-peak-memory, because the kernel's OOM killer leaves no sign.
 * - `keys.json` has the keys inside which the agent has died.
 *
 * All I/O is synchronous, because the next callback may never return.
 */

import { spawn } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import Type from 'typebox';
import { Check } from 'typebox/value';
import { DeathCause } from '../../protocol/schemas/foundation/controller-failure.ts';
import type { ControllerKey, Death, Trace } from '../foundation/lib/controllers/core/blame.ts';
import type { FatalKey } from '../foundation/lib/controllers/core/fatal-keys.ts';
import type { CrashRecorder } from '../foundation/lib/controllers/crash-recorder.ts';
import { undefinedIfMissing } from '../foundation/lib/local-files.ts';
import type { Log } from '../foundation/lib/log.ts';
import { CallbackTracer } from './callback-tracer.ts';

/** The repository root is two folders above both a bundle chunk and this source file. */
const PEAK_MEMORY_PROGRAM = join(import.meta.dirname, '../../bin/shoal-peak-memory');
const SIGNS = ['heap', 'exception', 'watchdog'] as const;
const RUNNING = 'running';
const PEAK_MEMORY = 'peak-memory';
const KEYS = 'keys.json';

const StoredKeys = Type.Array(
  Type.Object({
    controller: Type.String(),
    key: Type.String(),
    cause: DeathCause,
    deaths: Type.Integer(),
    diedAtMs: Type.Number(),
    agentVersion: Type.String(),
    hasChanged: Type.Boolean(),
    futileChanges: Type.Integer(),
  }),
);

/** The first line of `running`. */
interface Running {
  readonly bootId: string | undefined;
  readonly agentVersion: string;
  readonly trace?: Trace | undefined;
}

/** The crash recorder of a real agent. Open it while the store's lock is held. Disposing it marks a clean stop. */
export class DiskCrashRecorder implements CrashRecorder, Disposable {
  readonly lastDeath: Death | undefined;
  readonly #directory: string;
  readonly #log: Log;
  readonly #process: Running;
  readonly #descriptor: number | undefined;
  #tracing: { readonly tracer: CallbackTracer; readonly stack: DisposableStack } | undefined;
  #hasWarned = false;

  constructor(directory: string, agentVersion: string, log: Log) {
    this.#directory = directory;
    this.#log = log;
    this.#process = { bootId: this.#attempt(() => readText('/proc/sys/kernel/random/boot_id')?.trim()), agentVersion };
    this.lastDeath = this.#attempt(() => this.#readDeath());
    this.#descriptor = this.#attempt(() => {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      for (const name of [...SIGNS, PEAK_MEMORY]) rmSync(this.#path(name), { force: true });
      return openSync(this.#path(RUNNING), 'w', 0o600);
    });
    this.#write(undefined);
  }

  /** The file that the watchdog creates before it kills the agent. */
  get watchdogFile(): string {
    return this.#path('watchdog');
  }

  load(): readonly FatalKey[] {
    const stored = this.#attempt((): readonly FatalKey[] => {
      const text = readText(this.#path(KEYS));
      if (text === undefined) return [];
      const keys: unknown = JSON.parse(text);
      if (!Check(StoredKeys, keys)) throw new Error(`${KEYS} is damaged`);
      return keys;
    });
    return stored ?? [];
  }

  save(keys: readonly FatalKey[]): void {
    const path = this.#path(KEYS);
    this.#attempt(() => {
      writeFileSync(`${path}.new`, JSON.stringify(keys), { mode: 0o600, flush: true });
      renameSync(`${path}.new`, path);
    });
  }

  setTracing(isOn: boolean): void {
    if (isOn) this.#tracing ??= this.#startTracing();
    else if (this.#tracing !== undefined) {
      this.#tracing.stack.dispose();
      this.#tracing = undefined;
      this.#write(undefined);
    }
  }

  run<T>(key: ControllerKey, work: () => T): T {
    return this.#tracing === undefined ? work() : this.#tracing.tracer.run(key, work);
  }

  [Symbol.dispose](): void {
    this.setTracing(false);
    this.#attempt(() => {
      if (this.#descriptor !== undefined) closeSync(this.#descriptor);
      rmSync(this.#path(RUNNING), { force: true });
    });
  }

  #readDeath(): Death | undefined {
    const text = readText(this.#path(RUNNING));
    if (text === undefined) return undefined;
    const { bootId, agentVersion, trace } = parseRunning(text) ?? { bootId: '', agentVersion: '' };
    // After a power loss, the files may be those of an earlier death.
    if (bootId !== this.#process.bootId) return { agentVersion };
    const sign = SIGNS.find((name) => existsSync(this.#path(name)));
    const peakKiB = Number(readText(this.#path(PEAK_MEMORY))) || 0;
    return { agentVersion, sign, trace, peakResidentBytes: peakKiB * 1024 };
  }

  #startTracing() {
    const stack = new DisposableStack();
    const tracer = stack.use(new CallbackTracer((trace) => this.#write(trace)));
    const onUncaught = (_error: Error, origin: string) => {
      if (origin === 'unhandledRejection') tracer.traceContext();
      this.#attempt(() => writeFileSync(this.#path('exception'), ''));
    };
    process.on('uncaughtExceptionMonitor', onUncaught);
    stack.defer(() => void process.off('uncaughtExceptionMonitor', onUncaught));
    stack.defer(reportFatalErrors(this.#directory, 'heap'));
    stack.defer(this.#attempt(() => this.#watchPeakMemory()) ?? (() => {}));
    return { tracer, stack };
  }

  #watchPeakMemory(): () => void {
    const args = [String(process.pid), this.#path(PEAK_MEMORY)];
    const child = spawn(PEAK_MEMORY_PROGRAM, args, { stdio: ['pipe', 'ignore', 'inherit'], env: {} });
    child.on('error', (error) => this.#warn(error)).unref();
    (child.stdin as Socket).unref();
    return () => void child.stdin.destroy();
  }

  #write(trace: Trace | undefined): void {
    const descriptor = this.#descriptor;
    if (descriptor === undefined) return;
    const running: Running = { ...this.#process, trace };
    this.#attempt(() => writeSync(descriptor, `${JSON.stringify(running)}\n`, 0));
  }

  /** A full or failing disk must not stop the agent. */
  #attempt<T>(action: () => T): T | undefined {
    try {
      return action();
    } catch (error) {
      this.#warn(error);
      return undefined;
    }
  }

  #warn(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const fields = { error, directory: this.#directory };
    this.#log.warn(fields, 'cannot record crashes, so a key that ends the agent may not be skipped. Check the disk');
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    return undefinedIfMissing(error as NodeJS.ErrnoException);
  }
}

/** Returns undefined for a line that a power loss or a full disk has cut off. */
function parseRunning(text: string): Running | undefined {
  try {
    return JSON.parse(text.slice(0, text.indexOf('\n')));
  } catch {
    return undefined;
  }
}

/** Lets Node.js write a file when V8 runs out of heap, after which no JavaScript runs. Returns a function that stops that. */
function reportFatalErrors(directory: string, filename: string): () => void {
  // The environment has secrets, and the network section waits for DNS.
  Object.assign(process.report, { directory, filename, excludeEnv: true, excludeNetwork: true });
  process.report.reportOnFatalError = true;
  return () => {
    process.report.reportOnFatalError = false;
  };
}
