import type { Digest } from '../../../../protocol/digest.ts';
import type { UpstreamAccess } from '../../blobs/blobs.ts';
import type { SizedBlob } from '../core/sizes.ts';
import type { UpstreamManifest } from '../upstream/upstream.ts';

/** A repository in another registry. */
export interface PushTarget {
  readonly access: UpstreamAccess;
  readonly repository: string;
}

/** Pushes to other registries, following the OCI distribution spec. It throws the errors that `Upstream` documents. */
export interface RegistryPusher {
  /** Checks that the login may push, and stores nothing. */
  checkTarget(target: PushTarget, signal: AbortSignal): Promise<void>;
  hasBlob(target: PushTarget, digest: Digest, signal: AbortSignal): Promise<boolean>;
  /** Streams a blob from this host's store. */
  pushBlob(target: PushTarget, blob: SizedBlob, signal: AbortSignal): Promise<void>;
  /** Returns whether a tag or digest already names this manifest. */
  hasManifest(target: PushTarget, reference: string, digest: Digest, signal: AbortSignal): Promise<boolean>;
  pushManifest(target: PushTarget, reference: string, manifest: UpstreamManifest, signal: AbortSignal): Promise<void>;
}

/** The bytes `[start, end)` of a blob in this host's store. */
export interface StoredRange {
  readonly digest: Digest;
  readonly start: number;
  readonly end: number;
}

/** A request to an S3 server that already has its signature. */
export interface SignedRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | StoredRange | undefined;
  /** The blob that a successful response should contain. It is compared and discarded. */
  readonly expected?: SizedBlob | undefined;
  /** Names the bucket in errors. */
  readonly resource: string;
  readonly timeoutMs: number;
}

export interface SignedResponse {
  readonly status: number;
  readonly etag: string | undefined;
  readonly sizeBytes: number | undefined;
  readonly text: string;
  /** Whether the body was the `expected` blob. */
  readonly isExpected: boolean;
}

/** Moves the data of S3 requests. The main thread signs them, because the image thread loads no libraries. */
export interface SignedSender {
  send(request: SignedRequest, signal: AbortSignal): Promise<SignedResponse>;
  /** Returns the SHA-256 of each part of a stored blob, in hex. @throws ShoalError not-found if it is absent or damaged */
  hashParts(blob: SizedBlob, partBytes: number, signal: AbortSignal): Promise<readonly string[]>;
}

/** What the image thread sends out of the mesh. */
export type Outbound = RegistryPusher & SignedSender;
