import type { ReleaseArchive, ReleaseManifest } from '../../../protocol/schemas/fleet/release.ts';

export type Chunks = AsyncIterable<Uint8Array>;

export interface SwitchRequest {
  /** Identifies one attempt of one upgrade. */
  readonly attempt: string;
  readonly release: string;
  readonly sha256: string;
  /** Whether the new agent must reach another member to count as healthy. */
  readonly hasPeers: boolean;
}

/** The installed release of this host, and the service outside the agent's sandbox that replaces it. */
export interface Installation {
  /** Undefined if the agent runs from a checkout. */
  readonly release: ReleaseManifest | undefined;
  /** Describes the archive of the running release, if this host has it. */
  archive(): Promise<Pick<ReleaseArchive, 'sha256' | 'sizeBytes'> | undefined>;
  openArchive(): Chunks;
  /** Returns the manifest of an archive, or undefined if it is not an agent archive. */
  inspect(archive: Chunks): Promise<ReleaseManifest | undefined>;
  /** Stores the archive for the next switch. */
  stage(archive: Chunks): Promise<void>;
  /** Asks the service to switch to the staged archive. It returns to the old release unless the new agent calls `confirm`. */
  requestSwitch(request: SwitchRequest): Promise<void>;
  confirm(): Promise<void>;
  /** Returns the request until the service has finished it. */
  pending(): Promise<SwitchRequest | undefined>;
  /** Returns why an attempt failed, if it did. */
  failureOf(attempt: string): Promise<string | undefined>;
}
