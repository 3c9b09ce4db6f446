/**
 * A saved login follows its mesh when the hosts are replaced:
 *
 * - A member that is cordoned or was removed names others, which are added to the addresses.
 * - The address that has responded is saved first, so that later commands do not wait for hosts that are gone.
 *
 * This applies only to a context with a pinned CA. The token then reaches no server that the mesh has not certified.
 */

import { isLoopbackHost } from '../../../protocol/foundation/localhost.ts';
import { ALTERNATIVES_MAX } from '../../../protocol/foundation/member-headers.ts';
import { ADDRESSES_MAX, type Target } from './target.ts';

/** The addresses of the members that one command may use, and which of them it tries next. */
export class MemberAddresses {
  readonly #save: Target['saveUrls'];
  #urls: readonly URL[];
  #saved: string;

  constructor({ urls, saveUrls }: Target) {
    this.#save = saveUrls;
    this.#urls = urls;
    this.#saved = urls.join();
  }

  /** The first is the one to try next. */
  get all(): readonly URL[] {
    return this.#urls;
  }

  /** Moves an address to the end. */
  tryLast(url: URL): void {
    this.#urls = [...this.#urls.filter((each) => each !== url), url];
  }

  /** Moves an address to the front, and saves the list if it has changed. */
  async responded(url: URL): Promise<void> {
    this.#urls = [url, ...this.#urls.filter((each) => each !== url)];
    if (this.#saved === this.#urls.join()) return;
    this.#saved = this.#urls.join();
    await this.#save?.(this.#urls);
  }

  /** Adds the addresses that a member has named directly after its own. Those that failed last make room. */
  learn(from: URL, header: string | undefined): void {
    if (header === undefined || this.#save === undefined || from.protocol !== 'https:') return;
    const added = header
      .split(',', ALTERNATIVES_MAX)
      .flatMap((address) => URL.parse(`https://${address}`) ?? [])
      .filter((url) => url.href === `${url.origin}/` && !isLoopbackHost(url.hostname))
      .filter(({ origin }) => this.#urls.every((known) => known.origin !== origin));
    this.#urls = this.#urls.toSpliced(this.#urls.indexOf(from) + 1, 0, ...added).slice(0, ADDRESSES_MAX);
  }
}
