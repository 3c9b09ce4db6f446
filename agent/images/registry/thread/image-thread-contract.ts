import type { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import type { StoredBlob, StoreUsage } from '../../blobs/blob-store/blob-store.ts';
import type { TransferStats } from '../../blobs/blobs.ts';
import type { RegistryBackend } from '../registry-backend.ts';
import type { MethodOf } from './caller.ts';

// The interface between the main thread and the image worker thread. Both load this file, so it imports only types.

export interface ListenAt {
  readonly address: string;
  /** Port 0 selects a free port. */
  readonly port: number;
}

export interface ImageThreadSettings {
  /** The blob store's directory. */
  readonly directory: string;
  readonly quotaBytes: number;
  /** Disk space to leave free. Undefined selects the blob store's default. */
  readonly minFreeBytes: number | undefined;
  /** `HostIdentity.privateKey`. */
  readonly privateKey: Uint8Array;
  /** Proxy settings for upstream registries: HTTP_PROXY, HTTPS_PROXY, NO_PROXY. */
  readonly proxies: Readonly<Record<string, string>>;
  readonly offlineHint?: string | undefined;
  readonly logLevel: string;
}

/** The piece server, the local registry, the Docker Hub mirror, and the TLS registry for other machines. */
export type ListenerName = 'pieces' | 'registry' | 'mirror' | 'secure';

/** What the main thread remembers, so that it can answer routine questions while the image thread is not running. */
export interface ImageSummary {
  readonly blobs: readonly StoredBlob[];
  readonly usage: StoreUsage;
  readonly stats: TransferStats;
}

/** Controls the life cycle of the image thread. */
export interface ImageThreadControl {
  /** Starts the thread's services. @throws ShoalError not-stored */
  start(): Promise<void>;
  /** Moves a connection to the thread, and resolves when it has closed. */
  accept(listener: ListenerName, socket: Socket): Promise<void>;
  /** Returns undefined if the store should stay open (`DiskStore.canReopen`). */
  summary(): Promise<ImageSummary | undefined>;
  /** Resolves if the thread is responsive. */
  ping(): Promise<void>;
  /** Closes the registry's connections and aborts its requests. */
  stopServing(): Promise<void>;
  /** Stops all services and closes the store. */
  stop(): Promise<void>;
}

/** One message port for each service and direction. */
export interface ImageThreadPorts {
  readonly control: MessagePort;
  readonly blobs: MessagePort;
  readonly upstream: MessagePort;
  readonly outbound: MessagePort;
  readonly backend: MessagePort;
  readonly tls: MessagePort;
  readonly log: MessagePort;
}

export interface ImageThreadData {
  readonly settings: ImageThreadSettings;
  readonly ports: ImageThreadPorts;
}

export const threadMethods = [
  'start',
  'accept',
  'summary',
  'ping',
  'stopServing',
  'stop',
] as const satisfies readonly MethodOf<ImageThreadControl>[];

export const backendMethods = [
  'login',
  'authenticate',
  'authorize',
  'resolve',
  'manifest',
  'putManifest',
  'deleteTag',
  'deleteManifest',
  'tags',
  'referrers',
  'upstreamList',
  'repositories',
  'blobSize',
  'wantBlob',
  'admitUpload',
  'uploaded',
] as const satisfies readonly MethodOf<RegistryBackend>[];

/** The signal of `wantBlob` stays active after the call returns, because the download continues while the HTTP request is open. */
export const lastingBackendMethods = ['wantBlob'] as const satisfies readonly MethodOf<RegistryBackend>[];
