import { token } from './session.ts';

const DRAFTS_MAX = 20;

/** Keeps the input of forms by key. It uses memory only, because the input can contain secrets. */
export class DraftStore<T> {
  /** Least recently saved first. */
  readonly #drafts = new Map<string, T>();

  constructor() {
    // Discard the drafts on sign-out, so that the next user does not see them.
    token.subscribe((own) => {
      if (own === undefined) this.#drafts.clear();
    });
  }

  find(key: string): T | undefined {
    return this.#drafts.get(key);
  }

  save(key: string, draft: T): void {
    // A request that was in flight can finish after the sign-out.
    if (token.peek() === undefined) return;
    this.#drafts.delete(key);
    this.#drafts.set(key, draft);
    const [oldest] = this.#drafts.size > DRAFTS_MAX ? this.#drafts.keys() : [];
    if (oldest !== undefined) this.#drafts.delete(oldest);
  }

  discard(key: string): void {
    this.#drafts.delete(key);
  }
}
