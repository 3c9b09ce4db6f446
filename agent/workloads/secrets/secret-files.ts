import type { ContainerId } from '../../../protocol/ids.ts';

/** A file that holds a secret for one container. `mode` is octal. */
export interface SecretFile {
  readonly containerId: ContainerId;
  readonly secret: string;
  readonly mode: string;
  readonly uid: number;
  readonly gid: number;
}

/** Keeps the files that Docker mounts as secrets. They are in memory: they outlive the agent, but not a reboot. */
export interface SecretFiles {
  /**
   * Writes a file atomically and returns its host path, which does not depend on the content. A running container keeps seeing
   * the file that it mounted.
   *
   * @throws ShoalError not-stored
   */
  put(file: SecretFile, content: Uint8Array): Promise<string>;
  /** Deletes the files of all containers that are not wanted. @throws ShoalError not-stored */
  retain(isWanted: (containerId: ContainerId) => boolean): Promise<void>;
}

/** Returns the name under which a file is stored. */
export const secretFileName = ({ containerId, secret, mode, uid, gid }: SecretFile): string =>
  `${containerId}.${secret}.${mode}-${uid}-${gid}`;

/** Returns the container that a file belongs to, or undefined if the name is not that of a secret's file. */
export const containerOfFile = (name: string): ContainerId | undefined =>
  /^ct_\w{26}(?=\.)/.exec(name)?.[0] as ContainerId | undefined;
