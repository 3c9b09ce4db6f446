/** A system that keeps apps running on the cluster's engines during updates, drains and host failures. */
export interface Orchestrator {
  readonly name: string;
  prepare(): Promise<void>;
  /** `resume` resumes the system for its turn, and `pause` suspends it between turns. */
  resume(): Promise<void>;
  pause(): Promise<void>;
  /** Deploys replicas that each serve HTTP on their own host port. Resolves when all are ready. */
  deploy(app: string, replicas: number): Promise<void>;
  /** Rolls out another image, with the default settings or with this many replicas at a time. Resolves when the system reports completion. */
  upgrade(app: string, image: string, batch?: number): Promise<void>;
  /** Starts draining a host, without waiting for the drain to finish. */
  drain(host: string): Promise<void>;
  undrain(host: string): Promise<void>;
  /** Returns the name of the host that currently manages the app. */
  deciderOf(app: string): Promise<string>;
  /** Resolves when the system reports this many running replicas. */
  waitForReplicas(app: string, replicas: number): Promise<void>;
  remove(app: string): Promise<void>;
}

export const PORT = 80;
export const IMAGES = ['shoal-test:1', 'shoal-test:2', 'shoal-test:3'] as const;
export const MEMORY_BYTES = 32 * 1024 * 1024;
