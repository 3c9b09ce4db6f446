import type { DockerHost } from './docker-host.ts';
import { isLabelProxy } from './old-proxy.ts';
import { isManager, isRunning, type Project, type Service } from './projects.ts';

/** What a plan knows about the host and the mesh. */
export interface Surroundings {
  readonly host: DockerHost;
  readonly projects: readonly Project[];
  /** The projects whose old containers are kept. */
  readonly adopted: readonly string[];
  /** The host names that the mesh has routes for. */
  readonly routedNames: readonly string[];
}

/** Lists the services that a stack would run. */
export const adoptableOf = ({ services }: Project): Service[] =>
  services.filter((service) => isRunning(service) && !isManager(service) && !isLabelProxy(service));
