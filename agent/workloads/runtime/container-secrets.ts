import type { ContainerId } from '../../../protocol/ids.ts';
import type { VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { CreateContainer } from '../../foundation/docker/engine.ts';

/** A container and the secrets that it refers to. */
export interface SecretsOwner {
  readonly containerId: ContainerId;
  readonly stack: string;
  readonly spec: Pick<VersionSpec, 'secrets'>;
}

/** A container and all that decides its variables. */
export interface VariablesOwner extends SecretsOwner {
  readonly app: string;
  readonly spec: Pick<VersionSpec, 'secrets' | 'env'>;
}

/** What the runtime needs from the secrets module. Values go only to Docker: never into an identity, a label or a message. */
export interface ContainerSecrets {
  /** Writes the current values to files in memory, and returns their mounts. @throws ShoalError create-failed */
  writeFiles(owner: SecretsOwner, signal: AbortSignal): Promise<CreateContainer['files']>;
  /** Returns the environment variables that are set from secrets. @throws ShoalError create-failed */
  variables(owner: VariablesOwner, signal: AbortSignal): Promise<CreateContainer['env']>;
  /** Deletes the files of all containers that are not wanted. @throws ShoalError not-stored */
  retain(isWanted: (containerId: ContainerId) => boolean): Promise<void>;
}
