import type { Readable } from 'node:stream';
import type {
  CommitRequest,
  CommitResult,
  CopyResult,
  FileAccess,
} from '../../../protocol/schemas/inspection/container-files.ts';
import type { Caller } from '../../images/registry/registry-backend.ts';
import type { SftpChannel } from './sftp/serve-sftp.ts';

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
  /** Connects to the container. The returned function serves an SFTP client until its input ends. */
  openSftp(
    container: string,
    access: FileAccess,
    context: FileContext,
  ): Promise<(channel: SftpChannel) => Promise<void>>;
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
