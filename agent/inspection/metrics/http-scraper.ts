import { get, type IncomingMessage } from 'node:http';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { Scraper } from './scraper.ts';

const RESPONSE_BYTES_MAX = 8 * 1024 ** 2;
/** The default `scrape_timeout` of Prometheus. */
const TIMEOUT_MS = 10_000;

export const httpScraper: Scraper = {
  async get({ address: host, port, path }, cancelled) {
    const signal = AbortSignal.any([cancelled, deadlineAfter(TIMEOUT_MS)]);
    const headers = { accept: 'text/plain;version=0.0.4' };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = get({ host, port, path, headers, signal, agent: false }, resolve).on('error', reject);
      request.on('close', () => reject(new Error('the connection was closed')));
    });
    try {
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
      const chunks: Buffer[] = [];
      let sizeBytes = 0;
      for await (const chunk of response) {
        sizeBytes += chunk.length;
        if (sizeBytes > RESPONSE_BYTES_MAX) throw new Error('the response is larger than 8 MiB');
        chunks.push(chunk);
      }
      return Buffer.concat(chunks);
    } finally {
      response.destroy();
    }
  },
};
