import type { CreateContainer } from '../../foundation/docker/engine.ts';
import type { ContainerIdentity } from './core/container.ts';

/** What the runtime needs from the logs module. */
export interface ContainerLogs {
  /** Opens the container's `/dev/log` if it has one, and returns its mount. @throws ShoalError create-failed */
  prepare(identity: ContainerIdentity, signal: AbortSignal): Promise<CreateContainer['files']>;
  afterStart(identity: ContainerIdentity): void;
}
