import type { RealHost } from '../../../test/framework/real-host.ts';

export const IMAGE = 'shoal-test:1';
export const COMMAND = ['sleep', '1000000'];
export const MEMORY_BYTES = 64 * 1024 * 1024;

/** A system that runs replicas on the cluster's engines. Its container names contain the app's name. */
export interface Contender {
  readonly name: string;
  /** Whether it restarts a killed container. */
  readonly canRestart: boolean;
  prepare(): Promise<void>;
  /** Resumes the system for its turn, and resolves when it is ready and idle. */
  resume(): Promise<void>;
  /** Pauses the system, so that it uses no resources during the other turns. */
  pause(): Promise<void>;
  deploy(app: string, replicas: number): Promise<void>;
  remove(app: string): Promise<void>;
  /** Resolves when the system has finished its work on this app. Returns any measurements specific to that system. */
  settled(app: string): Promise<Readonly<Record<string, number>>>;
  gone(app: string): Promise<void>;
}

/** Kills one container of the app. To Docker this is an ordinary exit, so the orchestrator has to restart it. */
export async function killOne(hosts: readonly RealHost[], app: string): Promise<void> {
  for (const { docker } of hosts) {
    const [first] = (await docker.listContainers()).filter((c) => c.Names.some((name) => name.includes(app)));
    if (first !== undefined) return docker.getContainer(first.Id).kill();
  }
  throw new Error(`no engine runs a container of ${app}`);
}
