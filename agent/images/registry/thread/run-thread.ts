import { existsSync } from 'node:fs';
import { MessageChannel, Worker } from 'node:worker_threads';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { TlsSource } from '../../../foundation/lib/tls-source.ts';
import type { BlobStoreEvent } from '../../blobs/blob-store/blob-store.ts';
import type { Outbound } from '../outbound/outbound.ts';
import type { RegistryBackend } from '../registry-backend.ts';
import type { Upstream } from '../upstream/upstream.ts';
import type { BlobCalls } from './blob-calls.ts';
import { blobMethods, outboundMethods, upstreamMethods } from './blob-calls.ts';
import { callerOf } from './caller.ts';
import type {
  ImageThreadControl,
  ImageThreadData,
  ImageThreadPorts,
  ImageThreadSettings,
} from './image-thread-contract.ts';
import { backendMethods, threadMethods } from './image-thread-contract.ts';
import { serve } from './serve.ts';
import { receiveLog } from './thread-log.ts';

/** The time limit for a graceful stop. After it, the thread is terminated. */
const STOP_MS = 10_000;
const CRASHED = 1;
/** Six missed pings take 30 s, the same timeout as the main thread's watchdog. */
const PING_MS = 5_000;
const MISSED_PINGS_MAX = 6;

/** The entry point is TypeScript in a checkout. In the bundle, this code is either next to it or in a chunk directory. */
const ENTRY_PATHS = ['./image-thread.ts', './image-thread.js', '../image-thread.js'];

/**
 * Piece buffers are allocated outside this heap. The young generation is small because few objects outlive a request, and an
 * idle agent should use little memory.
 */
const HEAP = { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 3 };

export interface RunOptions {
  readonly settings: ImageThreadSettings;
  /** The thread's calls to these two wait until the promises resolve. */
  readonly backend: Promise<RegistryBackend>;
  readonly tls: Promise<TlsSource>;
  readonly onEvent: (event: BlobStoreEvent) => void;
  readonly log: Log;
  /** Called if the thread exits unexpectedly. By default the process exits, and its service manager restarts it. */
  readonly onCrash?: ((error: Error) => void) | undefined;
  /** An alternative entry point, for tests. */
  readonly entry?: URL | undefined;
}

/** The image thread, from one start to its end. */
export interface RunningThread extends Pick<ImageThreadControl, 'accept' | 'summary' | 'stopServing'> {
  readonly blobs: Omit<BlobCalls, 'watch'>;
  readonly upstream: Upstream;
  readonly outbound: Outbound;
  /** Stops the registry, the transfers, the store and the thread, in that order. */
  stop(): Promise<void>;
}

/** Starts the worker thread that handles all blob data. @throws ShoalError not-stored if the directory cannot be used */
export async function runThread(options: RunOptions): Promise<RunningThread> {
  const { log, onCrash, entry = ownEntry(), settings } = options;
  const { here, there } = makePorts();
  const worker = startWorker(entry, { settings, ports: there });
  const ended = Promise.withResolvers<never>();
  let crashed: (error: Error) => void = ended.reject;
  let cause: unknown;
  worker.once('error', (error) => {
    cause = error;
  });
  worker.once('exit', (code) => crashed(new Error(`the image thread exited with code ${code}`, { cause })));
  const finishLog = receiveLog(here.log, log);
  const control = callerOf<ImageThreadControl>(here.control, threadMethods);
  let stopWatching = () => {};
  const end = async () => {
    stopWatching();
    crashed = () => {};
    finishLog();
    for (const port of Object.values(here)) port.close();
    await worker.terminate();
  };
  try {
    // A thread's ports close shortly before its exit event, which has the real cause.
    const start = control.start().catch((error) => (isClosed(error) ? ended.promise : Promise.reject(error)));
    await Promise.race([start, ended.promise]);
  } catch (error) {
    await end();
    throw error;
  }
  crashed = onCrash ?? ((error) => endProcess(error, log));
  stopWatching = watch(control, () => crashed(new Error('the image thread is not responding')));
  void options.backend.then((backend) => serve(here.backend, backend, backendMethods, log));
  void options.tls.then((source) => serve(here.tls, source, ['certificates'], log));
  const blobs = callerOf<BlobCalls>(here.blobs, blobMethods);
  // The watch fails only when the thread exits. Later calls report that.
  blobs.watch(options.onEvent, new AbortController().signal).catch(() => undefined);
  return {
    blobs,
    upstream: callerOf<Upstream>(here.upstream, upstreamMethods),
    outbound: callerOf<Outbound>(here.outbound, outboundMethods),
    accept: control.accept,
    stopServing: control.stopServing,
    summary: control.summary,
    stop: () =>
      within(STOP_MS, control.stop())
        .catch((error) => log.warn({ error }, 'The image thread did not stop cleanly'))
        .then(end),
  };
}

function makePorts(): { readonly here: ImageThreadPorts; readonly there: ImageThreadPorts } {
  const channel = () => new MessageChannel();
  const pairs = {
    control: channel(),
    blobs: channel(),
    upstream: channel(),
    outbound: channel(),
    backend: channel(),
    tls: channel(),
    log: channel(),
  };
  const { control, blobs, upstream, outbound, backend, tls, log } = pairs;
  return {
    here: {
      control: control.port1,
      blobs: blobs.port1,
      upstream: upstream.port1,
      outbound: outbound.port1,
      backend: backend.port1,
      tls: tls.port1,
      log: log.port1,
    },
    there: {
      control: control.port2,
      blobs: blobs.port2,
      upstream: upstream.port2,
      outbound: outbound.port2,
      backend: backend.port2,
      tls: tls.port2,
      log: log.port2,
    },
  };
}

function ownEntry(): URL {
  const entry = ENTRY_PATHS.map((path) => new URL(path, import.meta.url)).find((path) => existsSync(path));
  if (entry === undefined) throw new Error('the entry point of the image thread is missing');
  return entry;
}

function startWorker(entry: URL, data: ImageThreadData): Worker {
  return new Worker(entry, {
    name: 'images',
    // Do not inherit the process's flags, because some are invalid for a worker.
    execArgv: [],
    workerData: data,
    transferList: Object.values(data.ports),
    resourceLimits: HEAP,
  });
}

/** Counts missed pings instead of time, so that a host that was suspended does not mistake the pause for a hang. */
function watch(control: Pick<ImageThreadControl, 'ping'>, onHang: () => void): () => void {
  let missedPings = 0;
  const timer = setInterval(() => {
    if (missedPings >= MISSED_PINGS_MAX) return onHang();
    missedPings += 1;
    control.ping().then(
      () => {
        missedPings = 0;
      },
      // A ping fails only when the thread exits, which is handled separately.
      () => {},
    );
  }, PING_MS);
  timer.unref();
  return () => clearInterval(timer);
}

const isClosed = (error: unknown): boolean => error instanceof ShoalError && error.code === 'not-ready';

/** The agent cannot work without the thread, so it exits. Running containers are not affected. */
function endProcess(error: Error, log: Log): void {
  log.error({ error }, 'The image thread crashed, so the agent is exiting');
  process.exit(CRASHED);
}

async function within(timeoutMs: number, promise: Promise<void>): Promise<void> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => late.reject(new ShoalError('timeout', msg('registry.thread-timeout', { timeoutMs }))),
    timeoutMs,
  );
  try {
    await Promise.race([promise, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
