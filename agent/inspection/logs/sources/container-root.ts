import type { Message } from '../../../../protocol/messages/message.ts';

/** An open regular file of a container. It stays readable after it is renamed or deleted, and after the container has exited. */
export interface LogFile extends AsyncDisposable {
  readonly inode: string;
  /** Identifies the volume or host directory that holds the file. Absent if the file is deleted with the container. */
  readonly volume?: string;
  stat(): Promise<{ readonly sizeBytes: number; readonly createdAtMs: number; readonly modifiedAtMs: number }>;
  /** Returns fewer bytes at the end of the file. */
  read(offset: number, maxBytes: number): Promise<Buffer>;
}

/** Why a path is not read. */
export interface Refusal {
  readonly reason: Message;
}

/** The file system of a running container. Symbolic links are resolved inside it. Dispose of it soon after the container has exited. */
export interface ContainerRoot extends AsyncDisposable {
  /** Reads the container's mounts and user again. Returns false once it has exited. Only its writable layer is then left. */
  refresh(): Promise<boolean>;
  list(directory: string): Promise<readonly string[] | Refusal>;
  open(path: string): Promise<LogFile | Refusal>;
}

/** Opens the file system of the container whose main process this is. Returns undefined if the process has exited. */
export type OpenContainerRoot = (pid: number) => Promise<ContainerRoot | undefined>;
