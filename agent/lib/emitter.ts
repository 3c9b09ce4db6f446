/** Calls the subscribers of one kind of notification synchronously, in the order in which they subscribed. */
export class Emitter<Args extends readonly unknown[] = []> {
  readonly #handlers: ((...args: Args) => void)[] = [];

  /** Subscribes for the life of the agent. */
  on(handler: (...args: Args) => void): void {
    this.#handlers.push(handler);
  }

  emit(...args: Args): void {
    for (const handler of this.#handlers) handler(...args);
  }
}
