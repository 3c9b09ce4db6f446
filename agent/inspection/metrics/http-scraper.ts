import { anyAddress, sendOnce } from '../../foundation/access/http-client.ts';
import type { Scraper } from './scraper.ts';

/** The time limit is the default `scrape_timeout` of Prometheus. */
const RESPONSE_LIMITS = { timeoutMs: 10_000, maxBytes: 8 * 1024 ** 2 };

export const httpScraper: Scraper = {
  async get({ address, port, path }, signal) {
    // With the slash, no path can name another server.
    const url = new URL(`http://${address}:${port}/${path.replace(/^\//, '')}`);
    const headers = { accept: 'text/plain;version=0.0.4' };
    const { status, bytes } = await sendOnce({ ...RESPONSE_LIMITS, url, resolve: anyAddress, headers }, signal);
    if (status !== 200) throw new Error(`status ${status}`);
    return bytes;
  },
};
