import type { Socket } from 'node:net';
import type { HostId } from '../../../../protocol/ids.ts';
import { diskSpaceOf } from '../../../foundation/lib/local-files.ts';
import { systemClock } from '../../../foundation/lib/system-clock.ts';
import type { TlsSource } from '../../../foundation/lib/tls-source.ts';
import type { BlobStoreEvent } from '../../blobs/blob-store/blob-store.ts';
import { DiskStore } from '../../blobs/blob-store/disk-store.ts';
import type { Blobs, TransferCaps, TransferStats } from '../../blobs/blobs.ts';
import type { Outbound } from '../outbound/outbound.ts';
import type { RegistryBackend } from '../registry-backend.ts';
import type { Upstream } from '../upstream/upstream.ts';
import { blobMethods, outboundMethods, upstreamMethods } from './blob-calls.ts';
import type { ImageSummary, ImageThreadSettings, ListenAt, ListenerName } from './image-thread-contract.ts';
import { listen } from './listen.ts';
import { OnDemand } from './on-demand.ts';
import { type RunningThread, type RunOptions, runThread } from './run-thread.ts';

/** Longer than the pauses within a push, a pull or a rollout. */
const IDLE_MS = 60_000;

export interface ImageThreadOptions extends ImageThreadSettings, Pick<RunOptions, 'log' | 'onCrash' | 'entry'> {
  /** The address of the piece server. */
  readonly pieces: ListenAt;
  /** The address of the local registry. Undefined disables it. */
  readonly registry: ListenAt | undefined;
  /** The address of the TLS registry for other machines, which requires a login. Undefined disables it. */
  readonly secure: ListenAt | undefined;
  /** The address of the Docker Hub mirror for Docker's `registry-mirrors`. Undefined disables it. */
  readonly mirror: ListenAt | undefined;
  /** How long the thread keeps running after its last use. Default: one minute. */
  readonly idleMs?: number;
}

export interface ImageThread {
  readonly blobs: Blobs;
  readonly upstream: Upstream;
  readonly outbound: Outbound;
  readonly piecePort: number;
  readonly registryAddress: ListenAt | undefined;
  /** Connects the registry to its backend. Registry requests wait until then. Call it only once. */
  serveBackend(backend: RegistryBackend): void;
  /** Supplies the certificates of the TLS listener. Handshakes wait until then. Call it only once. */
  serveTls(source: TlsSource): void;
  /** Stops accepting registry requests. */
  stopServing(): Promise<void>;
  /** Stops the registry, the transfers, the store and the thread, in that order. */
  stop(): Promise<void>;
}

/** What outlives each run of the thread. */
interface Kept {
  summary: ImageSummary;
  members: readonly HostId[];
  caps: TransferCaps | undefined;
  readonly handlers: Set<(event: BlobStoreEvent) => void>;
}

/**
 * Opens the listeners of the worker thread that handles all blob data. The thread itself starts with the first connection or call
 * that needs it, and ends when it has been idle for a minute, which gives its memory back.
 *
 * @throws ShoalError conflict or invalid-request (naming the setting) if it cannot listen, not-stored if the directory cannot
 * be used
 */
export async function startImageThread(options: ImageThreadOptions): Promise<ImageThread> {
  const { log, onCrash, entry, idleMs = IDLE_MS, ...settings } = options;
  const kept: Kept = { summary: await readSummary(options), members: [], caps: undefined, handlers: new Set() };
  const backend = Promise.withResolvers<RegistryBackend>();
  const tls = Promise.withResolvers<TlsSource>();
  const run = { settings, log, onCrash, entry, backend: backend.promise, tls: tls.promise };
  const thread = onDemand(run, kept, idleMs);

  using opening = new DisposableStack();
  const registries = opening.use(new DisposableStack());
  const accept = (name: ListenerName) => (socket: Socket) =>
    thread.use((running) => running.accept(name, socket)).catch(() => socket.destroy());
  const pieces = opening.use(await listen('pieces', settings.pieces, accept('pieces'), log));
  const addresses = new Map<ListenerName, ListenAt>();
  for (const name of ['registry', 'mirror', 'secure'] as const) {
    const at = settings[name];
    if (at !== undefined) addresses.set(name, registries.use(await listen(name, at, accept(name), log)).at);
  }
  const listeners = opening.move();
  let stopping: Promise<void> | undefined;
  return {
    blobs: blobsOf(thread, kept, settings.directory, pieces.at.port),
    upstream: forward(thread, 'upstream', upstreamMethods),
    outbound: forward(thread, 'outbound', outboundMethods),
    piecePort: pieces.at.port,
    registryAddress: addresses.get('registry'),
    serveBackend: backend.resolve,
    serveTls: tls.resolve,
    async stopServing() {
      registries.dispose();
      await thread.peek((running) => running?.stopServing());
    },
    stop() {
      listeners.dispose();
      stopping ??= thread.close().then((running) => running?.stop());
      return stopping;
    },
  };
}

/** Opens the store once in this thread, which also cleans up after a crash. */
async function readSummary(options: ImageThreadOptions): Promise<ImageSummary> {
  const store = await DiskStore.open({ ...options, clock: systemClock });
  const stats = { uploadedBytes: 0, downloadedBytes: 0, originBytes: 0, wastedBytes: 0, uploadsOpen: 0 };
  try {
    return { blobs: store.list(), usage: await store.usage(), stats };
  } finally {
    await store.close();
  }
}

function onDemand(run: Omit<RunOptions, 'onEvent'>, kept: Kept, idleMs: number): OnDemand<RunningThread> {
  const onEvent = (event: BlobStoreEvent) => {
    for (const handler of kept.handlers) handler(event);
  };
  return new OnDemand({
    idleMs,
    async start() {
      const running = await runThread({ ...run, onEvent }).catch((error: unknown) => {
        run.log.error({ error }, 'The image thread did not start');
        throw error;
      });
      await running.blobs.setMembers(kept.members);
      if (kept.caps !== undefined) await running.blobs.setCaps(kept.caps);
      // Opening the store drops the blobs whose files were deleted or damaged in the meantime.
      const found = new Set((await running.blobs.list()).map(({ digest }) => digest));
      for (const { digest } of kept.summary.blobs) if (!found.has(digest)) onEvent({ type: 'removed', digest });
      return running;
    },
    async stopIfIdle(running) {
      const summary = await running.summary();
      if (summary === undefined) return false;
      kept.summary = { ...summary, stats: sumOf(kept.summary.stats, summary.stats) };
      await running.stop();
      return true;
    },
  });
}

/** Implements `Blobs`. The calls that an idle agent makes do not start the thread. */
function blobsOf(thread: OnDemand<RunningThread>, kept: Kept, directory: string, piecePort: number): Blobs {
  const calls = forward(
    thread,
    'blobs',
    blobMethods.filter((method) => method !== 'watch'),
  );
  const usage = async () => ({ ...kept.summary.usage, ...(await diskSpaceOf(directory)) });
  return {
    ...calls,
    piecePort,
    list: () => thread.peek((running) => running?.blobs.list() ?? kept.summary.blobs),
    usage: () => thread.peek((running) => running?.blobs.usage() ?? usage()),
    stats: () =>
      thread.peek(async (running) =>
        running === undefined ? kept.summary.stats : sumOf(kept.summary.stats, await running.blobs.stats()),
      ),
    touch: async (digests) => (digests.length === 0 ? undefined : calls.touch(digests)),
    setMembers(members) {
      kept.members = members;
      return thread.peek((running) => running?.blobs.setMembers(members));
    },
    setCaps(caps) {
      kept.caps = caps;
      return thread.peek((running) => running?.blobs.setCaps(caps));
    },
    onEvent(handler) {
      kept.handlers.add(handler);
      return () => kept.handlers.delete(handler);
    },
  };
}

type Method = (...args: readonly unknown[]) => Promise<unknown>;

/** Returns one of the thread's services, as methods that start the thread. */
function forward<K extends 'blobs' | 'upstream' | 'outbound'>(
  thread: OnDemand<RunningThread>,
  service: K,
  methods: readonly (keyof RunningThread[K] & string)[],
): RunningThread[K] {
  const call =
    (method: string) =>
    (...args: readonly unknown[]) =>
      thread.use((running) => (Reflect.get(running[service], method) as Method)(...args));
  return Object.fromEntries(methods.map((method) => [method, call(method)])) as unknown as RunningThread[K];
}

/** Adds the counters of the current run to those of the earlier runs. */
const sumOf = (earlier: TransferStats, current: TransferStats): TransferStats => ({
  uploadedBytes: earlier.uploadedBytes + current.uploadedBytes,
  downloadedBytes: earlier.downloadedBytes + current.downloadedBytes,
  originBytes: earlier.originBytes + current.originBytes,
  wastedBytes: earlier.wastedBytes + current.wastedBytes,
  uploadsOpen: current.uploadsOpen,
});
