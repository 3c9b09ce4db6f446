import { HELPER_PREFIX } from '../../../foundation/docker/engine.ts';

/** Returns the name of the Docker container whose log has the messages, one on each line. */
export const relayName = (containerId: string): string => `${HELPER_PREFIX}syslog-${containerId}`;

/** Runs the processes behind the `/dev/log` of containers. They do not depend on the agent, and write to a Docker log of their own. */
export interface SyslogRelays {
  /**
   * Starts a container's relay unless it is running, and returns the host path of its socket. A new relay has a new socket, which
   * the container gets only at its next start.
   *
   * @throws ShoalError create-failed, or an error of the engine
   */
  ensure(containerId: string, signal: AbortSignal): Promise<string>;
  /** Lists the ids of the containers that have a relay. */
  list(): Promise<readonly string[]>;
  /** Succeeds if there is no relay. */
  remove(containerId: string, signal: AbortSignal): Promise<void>;
}
