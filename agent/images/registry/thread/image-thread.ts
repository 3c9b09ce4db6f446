import type { Socket } from 'node:net';
import { getPriority, setPriority } from 'node:os';
import { workerData } from 'node:worker_threads';
import type { Log } from '../../../foundation/lib/log.ts';
import { systemClock } from '../../../foundation/lib/system-clock.ts';
import type { TlsSource } from '../../../foundation/lib/tls-source.ts';
import { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import { DiskStore } from '../../blobs/blob-store/disk-store.ts';
import { BufferPool } from '../../blobs/pieces/buffer-pool.ts';
import { makeCertificate } from '../../blobs/pieces/certificate.ts';
import { PieceClient } from '../../blobs/pieces/piece-client.ts';
import { PieceServer } from '../../blobs/pieces/piece-server.ts';
import { OutboundClient } from '../outbound/outbound-client.ts';
import type { RegistryBackend } from '../registry-backend.ts';
import type { Registry } from '../server/registry.ts';
import { createRegistry } from '../server/registry.ts';
import { OriginFetcher } from '../upstream/origin-fetcher.ts';
import { UpstreamClient } from '../upstream/upstream-client.ts';
import { blobMethods, outboundMethods, upstreamMethods } from './blob-calls.ts';
import { callerOf } from './caller.ts';
import type {
  ImageSummary,
  ImageThreadControl,
  ImageThreadData,
  ImageThreadSettings,
  ListenerName,
} from './image-thread-contract.ts';
import { backendMethods, lastingBackendMethods, threadMethods } from './image-thread-contract.ts';
import { LocalBlobs } from './local-blobs.ts';
import { serve } from './serve.ts';
import { sendLog } from './thread-log.ts';

// The entry point of the worker thread that handles all blob data. run-thread.ts starts it.
// Everything imported here is loaded a second time in the process, so do not import libraries.

/** Under CPU pressure, transfers yield to gossip, because a member that responds late is declared dead. */
const NICENESS = 10;

interface Running {
  readonly store: DiskStore;
  readonly blobs: LocalBlobs;
  readonly registry: Registry;
  readonly servers: Readonly<Record<ListenerName, (socket: Socket) => void>>;
}

class ImageThread implements ImageThreadControl {
  readonly #data: ImageThreadData;
  readonly #log: Log;
  readonly #started = new AsyncDisposableStack();
  #running: Running | undefined;

  constructor(data: ImageThreadData, log: Log) {
    this.#data = data;
    this.#log = log;
  }

  /** If startup fails, the services that already started are stopped. */
  async start(): Promise<void> {
    try {
      this.#running = await this.#start(this.#data.settings);
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async #start(settings: ImageThreadSettings): Promise<Running> {
    const { ports } = this.#data;
    const clock = systemClock;
    const log = this.#log;
    const opened = await DiskStore.open({ ...settings, clock, log });
    const store = this.#started.adopt(opened, (disk) => disk.close());

    const caps = {
      upload: new TokenBucket(clock, undefined),
      download: new TokenBucket(clock, undefined),
      origin: new TokenBucket(clock, undefined),
    };
    const buffers = this.#started.adopt(new BufferPool(clock), (pool) => pool.close());
    const certificate = makeCertificate(settings.privateKey, clock.nowMs());
    const server = this.#started.adopt(
      new PieceServer({ store, certificate, upload: caps.upload, buffers, clock, log }),
      (pieces) => pieces.close(),
    );
    const client = new PieceClient({ store, certificate, download: caps.download, buffers, clock });
    this.#started.adopt(client, (pieces) => pieces.close());
    const upstream = this.#started.adopt(
      new UpstreamClient({ clock, proxies: settings.proxies, offlineHint: settings.offlineHint }),
      (others) => others.close(),
    );
    const origin = new OriginFetcher({ upstream, store, origin: caps.origin, clock });

    const methods = { lasting: lastingBackendMethods };
    const backend = callerOf<RegistryBackend>(ports.backend, backendMethods, methods);
    const registry = this.#started.adopt(createRegistry({ backend, store, clock, log }), (each) => each.close());
    const servers = {
      pieces: server.accept,
      registry: registry.addServer('registry'),
      mirror: registry.addServer('hub-mirror'),
      secure: registry.addServer('registry', callerOf<TlsSource>(ports.tls, ['certificates'])),
    };

    const blobs = new LocalBlobs({ store, server, client, origin, caps });
    serve(ports.blobs, blobs, blobMethods, log);
    serve(ports.upstream, upstream, upstreamMethods, log);
    const outbound = new OutboundClient({ store, clock, proxies: settings.proxies });
    serve(
      ports.outbound,
      this.#started.adopt(outbound, (each) => each.close()),
      outboundMethods,
      log,
    );
    return { store, blobs, registry, servers };
  }

  accept(listener: ListenerName, socket: Socket): Promise<void> {
    const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
    this.#running?.servers[listener](socket);
    return closed;
  }

  async summary(): Promise<ImageSummary | undefined> {
    if (this.#running?.store.canReopen !== true) return undefined;
    const { blobs } = this.#running;
    return { blobs: await blobs.list(), usage: await blobs.usage(), stats: await blobs.stats() };
  }

  async ping(): Promise<void> {}

  async stopServing(): Promise<void> {
    this.#running?.registry.close();
  }

  /** Stops in reverse start order: the registry, then transfers, then the store. */
  stop(): Promise<void> {
    return this.#started.disposeAsync();
  }
}

// On Linux this affects only the calling thread. An unprivileged thread may not lower its nice value.
setPriority(Math.max(getPriority(), NICENESS));
const data = workerData as ImageThreadData;
const log = sendLog(data.ports.log, data.settings.logLevel);
serve(data.ports.control, new ImageThread(data, log), threadMethods, log);
