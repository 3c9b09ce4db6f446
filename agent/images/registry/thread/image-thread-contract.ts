import type { MessagePort } from 'node:worker_threads';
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
  /** The address of the piece server. */
  readonly pieces: ListenAt;
  /** The address of the local registry. Undefined disables it. */
  readonly registry: ListenAt | undefined;
  /** The address of the TLS registry for other machines, which requires a login. Undefined disables it. */
  readonly secure: ListenAt | undefined;
  /** The address of the Docker Hub mirror for Docker's `registry-mirrors`. Undefined disables it. */
  readonly mirror: ListenAt | undefined;
  /** Proxy settings for upstream registries: HTTP_PROXY, HTTPS_PROXY, NO_PROXY. */
  readonly proxies: Readonly<Record<string, string>>;
  readonly logLevel: string;
}

/** The addresses and ports that the thread actually listens on. */
export interface ImageThreadAddresses {
  readonly piecePort: number;
  readonly registry: ListenAt | undefined;
  readonly mirror: ListenAt | undefined;
}

/** Controls the life cycle of the image thread. */
export interface ImageThreadControl {
  /** Starts the thread's services. @throws ShoalError conflict or invalid-request (naming the setting), not-stored */
  start(): Promise<ImageThreadAddresses>;
  /** Resolves if the thread is responsive. */
  ping(): Promise<void>;
  /** Closes the registry's listeners and aborts its requests. */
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
