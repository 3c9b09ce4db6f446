import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';

interface EngineEvent {
  readonly Action: keyof typeof STEPS;
  readonly id: string;
  readonly Actor: { readonly Attributes: { readonly name?: string } };
}

/** The steps of a container's life, by Docker's name for the event. `kill` is any signal, and so the start of a stop. */
const STEPS = { create: 'created', start: 'started', kill: 'signalled', die: 'exited', destroy: 'removed' } as const;

interface Step {
  readonly container: string;
  readonly step: string;
  readonly atMs: number;
}

/** Watches all engines of a cluster for container starts and ends, so that all contenders are measured by the same clock. */
export class EngineWatch implements Disposable {
  readonly #steps: Step[] = [];
  readonly #streams: NodeJS.ReadableStream[] = [];
  readonly #running = new Map<string, string>();
  readonly #listeners = new Set<(action: string, name: string) => void>();

  static async open(cluster: RealCluster): Promise<EngineWatch> {
    const watch = new EngineWatch();
    await Promise.all(cluster.hosts.map((host) => watch.#follow(host)));
    return watch;
  }

  /** Counts the running containers whose name contains `part`. */
  running(part: string): number {
    return [...this.#running.values()].filter((name) => name.includes(part)).length;
  }

  /** Resolves when exactly `count` running containers have `part` in their name, with the monotonic time in milliseconds. */
  until(part: string, count: number): Promise<number> {
    const isReached = () => this.running(part) === count;
    if (isReached()) return Promise.resolve(performance.now());
    return this.#first(isReached, () => `${this.running(part)} instead of ${count} containers like ${part} run`);
  }

  /** Resolves when the next container with `part` in its name exits, with the monotonic time in milliseconds. */
  nextEnd(part: string): Promise<number> {
    return this.#first(
      (action, name) => action === 'die' && name.includes(part),
      () => `no container like ${part} ended`,
    );
  }

  /** Returns what has happened to each container since a monotonic time, in seconds after it. */
  timeline(sinceMs: number): Record<string, Record<string, string>> {
    const timeline: Record<string, Record<string, string>> = {};
    for (const { container, step, atMs } of this.#steps.filter(({ atMs }) => atMs >= sinceMs)) {
      timeline[container] ??= {};
      timeline[container][step] ??= ((atMs - sinceMs) / 1_000).toFixed(2);
    }
    return timeline;
  }

  [Symbol.dispose](): void {
    for (const stream of this.#streams) (stream as NodeJS.ReadableStream & { destroy?: () => void }).destroy?.();
  }

  #first(
    isMatch: (action: string, name: string) => boolean,
    what: () => string,
    deadlineMs = 120_000,
  ): Promise<number> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#listeners.delete(listener);
        reject(new Error(`${what()} after ${deadlineMs} ms`));
      }, deadlineMs).unref();
      const listener = (action: string, name: string) => {
        if (!isMatch(action, name)) return;
        clearTimeout(timer);
        this.#listeners.delete(listener);
        resolve(performance.now());
      };
      this.#listeners.add(listener);
    });
  }

  async #follow({ docker, name }: RealHost): Promise<void> {
    const stream = await docker.getEvents({ filters: { type: ['container'], event: Object.keys(STEPS) } });
    this.#streams.push(stream);
    let rest = '';
    stream.on('data', (chunk: Buffer) => {
      const lines = (rest + chunk.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line.trim() !== '') this.#take(name, JSON.parse(line));
    });
    // The stream fails when the engine stops. Pending waits then time out.
    stream.on('error', () => undefined);
  }

  #take(host: string, { Action: action, id, Actor: actor }: EngineEvent): void {
    const name = actor.Attributes.name ?? '';
    this.#steps.push({ container: `${host} ${name}`, step: STEPS[action], atMs: performance.now() });
    if (action === 'create' || action === 'kill') return;
    if (action === 'start') this.#running.set(id, name);
    else this.#running.delete(id);
    for (const listener of this.#listeners) listener(action, name);
  }
}
