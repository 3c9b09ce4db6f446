import { getPriority, setPriority } from 'node:os';
import { workerData } from 'node:worker_threads';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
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
  ImageThreadAddresses,
  ImageThreadControl,
  ImageThreadData,
  ImageThreadSettings,
  ListenAt,
} from './image-thread-contract.ts';
import { backendMethods, lastingBackendMethods, threadMethods } from './image-thread-contract.ts';
import { LocalBlobs } from './local-blobs.ts';
import { serve } from './serve.ts';
import { sendLog } from './thread-log.ts';

// The entry point of the worker thread that handles all blob data. start-image-thread.ts starts it.
// Everything imported here is loaded a second time in the process, so do not import libraries.

/** Under CPU pressure, transfers yield to gossip, because a member that responds late is declared dead. */
const NICENESS = 10;

class ImageThread implements ImageThreadControl {
  readonly #data: ImageThreadData;
  readonly #log: Log;
  readonly #started = new AsyncDisposableStack();
  #registry: Registry | undefined;

  constructor(data: ImageThreadData, log: Log) {
    this.#data = data;
    this.#log = log;
  }

  /** If startup fails, the services that already started are stopped. */
  async start(): Promise<ImageThreadAddresses> {
    try {
      return await this.#start(this.#data.settings);
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async #start(settings: ImageThreadSettings): Promise<ImageThreadAddresses> {
    const { ports } = this.#data;
    const clock = systemClock;
    const log = this.#log;
    const { directory, quotaBytes, minFreeBytes } = settings;
    const minFree = minFreeBytes === undefined ? {} : { minFreeBytes };
    const opened = await DiskStore.open({ directory, quotaBytes, ...minFree, clock, log });
    const store = this.#started.adopt(opened, (disk) => disk.close());

    const caps = {
      upload: new TokenBucket(clock, undefined),
      download: new TokenBucket(clock, undefined),
      origin: new TokenBucket(clock, undefined),
    };
    const buffers = this.#started.adopt(new BufferPool(clock), (pool) => pool.close());
    const certificate = makeCertificate(settings.privateKey, clock.nowMs());
    const server = this.#started.adopt(
      await listeningAs('SHOAL_PIECES_LISTEN', settings.pieces, (listen) =>
        PieceServer.listen({ store, certificate, listen, upload: caps.upload, buffers, clock, log }),
      ),
      (pieces) => pieces.close(),
    );
    const client = new PieceClient({ store, certificate, download: caps.download, buffers, clock });
    this.#started.adopt(client, (pieces) => pieces.close());
    const upstream = this.#started.adopt(new UpstreamClient({ clock, proxies: settings.proxies }), (others) =>
      others.close(),
    );
    const origin = new OriginFetcher({ upstream, store, origin: caps.origin, clock });

    const methods = { lasting: lastingBackendMethods };
    const backend = callerOf<RegistryBackend>(ports.backend, backendMethods, methods);
    const registry = createRegistry({ backend, store, clock, log });
    this.#registry = registry;
    this.#started.defer(() => this.stopServing());
    const registryAt =
      settings.registry &&
      (await listeningAs('SHOAL_REGISTRY_LISTEN', settings.registry, (at) =>
        registry.listen({ ...at, role: 'registry' }),
      ));
    const mirrorAt =
      settings.mirror &&
      (await listeningAs('SHOAL_MIRROR_LISTEN', settings.mirror, (at) =>
        registry.listen({ ...at, role: 'hub-mirror' }),
      ));

    const { secure } = settings;
    if (secure !== undefined) {
      const tls = callerOf<TlsSource>(ports.tls, ['certificates']);
      await listeningAs('SHOAL_REGISTRY_TLS_LISTEN', secure, (at) => registry.listen({ ...at, role: 'registry', tls }));
    }

    serve(ports.blobs, new LocalBlobs({ store, server, client, origin, caps }), blobMethods, log);
    serve(ports.upstream, upstream, upstreamMethods, log);
    const outbound = new OutboundClient({ store, clock, proxies: settings.proxies });
    serve(
      ports.outbound,
      this.#started.adopt(outbound, (each) => each.close()),
      outboundMethods,
      log,
    );
    return { piecePort: server.port, registry: registryAt, mirror: mirrorAt };
  }

  async ping(): Promise<void> {}

  async stopServing(): Promise<void> {
    await this.#registry?.close();
    this.#registry = undefined;
  }

  /** Stops in reverse start order: the registry, then transfers, then the store. */
  stop(): Promise<void> {
    return this.#started.disposeAsync();
  }
}

/**
 * Calls `listen`, and adds the name of the setting to any error.
 *
 * @throws ShoalError conflict if the address is in use, invalid-request if it cannot be used
 */
async function listeningAs<T>(setting: string, at: ListenAt, listen: (at: ListenAt) => Promise<T>): Promise<T> {
  try {
    return await listen(at);
  } catch (cause) {
    const isSystemError = cause instanceof Error && 'syscall' in cause && 'code' in cause;
    if (!(cause instanceof ShoalError) && !isSystemError) throw cause;
    const isTaken = cause instanceof ShoalError ? cause.code === 'conflict' : cause.code === 'EADDRINUSE';
    const problem =
      cause instanceof ShoalError
        ? cause.codedMessage
        : msg('registry.listen-failed', { address: at.address, port: at.port, reason: cause.message });
    const message = msg('registry.check-listen-setting', { problem, setting });
    throw new ShoalError(isTaken ? 'conflict' : 'invalid-request', message, { cause });
  }
}

// On Linux this affects only the calling thread. An unprivileged thread may not lower its nice value.
setPriority(Math.max(getPriority(), NICENESS));
const data = workerData as ImageThreadData;
const log = sendLog(data.ports.log, data.settings.logLevel);
serve(data.ports.control, new ImageThread(data, log), threadMethods, log);
