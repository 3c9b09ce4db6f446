import { TICKETS_MAX } from './blob-calls.ts';

/** On a worker, keeps the tickets for images that none of its replicas uses, such as the base images of a running build. */
export class HeldTickets {
  readonly #held = new Set<{ readonly repository: string; readonly ticket: string }>();

  hold(repository: string, ticket: string): Disposable {
    const entry = { repository, ticket };
    this.#held.add(entry);
    return { [Symbol.dispose]: () => void this.#held.delete(entry) };
  }

  of(repository: string): string[] {
    return [...this.#held].flatMap((each) => (each.repository === repository ? each.ticket : [])).slice(-TICKETS_MAX);
  }
}
