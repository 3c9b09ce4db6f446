/** Calls the subscribers of one kind of notification synchronously, in the order in which they subscribed. */
export class Emitter<Args extends readonly unknown[] = []> {
  readonly #handlers = new Set<(...args: Args) => void>();

  /** Returns the function that unsubscribes. */
  on(handler: (...args: Args) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  /** @throws the first error of a subscriber, after all have been called */
  emit(...args: Args): void {
    const errors: unknown[] = [];
    for (const handler of this.#handlers) {
      try {
        handler(...args);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}
