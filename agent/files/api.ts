import type { Duplex, Readable } from 'node:stream';
import type { CommitRequest, CommitResult, CopyResult, FileAccess } from '../../protocol/schemas/container-files.ts';
import type { Caller } from '../images/registry-backend.ts';

export interface FileContext extends Caller {
  /** Must abort when the client is gone or has its response. That closes the connection to the container. */
  readonly signal: AbortSignal;
}

export interface FilePath extends FileAccess {
  readonly path: string;
}

/**
 * Reads and writes the files of any container in the mesh, for actors who may open a shell in it.
 * Methods throw ShoalError not-found, forbidden, conflict, rate-limited, host-unreachable.
 */
export interface FilesPlatform {
  /** Returns a file or directory as a .tar.gz stream. */
  download(container: string, from: FilePath, context: FileContext): Promise<Readable>;
  upload(container: string, to: FilePath, file: AsyncIterable<Uint8Array>, context: FileContext): Promise<CopyResult>;
  /** Speaks SFTP on a raw channel until the client ends its input. The caller then sends the exit status and closes the channel. */
  serveSftp(container: string, access: FileAccess, channel: Duplex, context: FileContext): Promise<void>;
  /** Checks a commit and starts the export. The returned function saves the image. */
  commit(
    container: string,
    request: CommitRequest,
    context: FileContext,
  ): Promise<(onProgress: (sizeBytes: number) => void) => Promise<CommitResult>>;
}

/** What routes use of the files module. */
export interface FilesApi {
  readonly containerFiles: FilesPlatform;
}
