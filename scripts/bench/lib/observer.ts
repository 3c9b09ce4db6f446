import { Agent, request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { RealHost } from '../../../test/framework/real-host.ts';

const API_PORT = 7420;
/** Pause between polls. Without it, polling would cause most of the load being measured. */
const PAUSE_MS = 5;

interface Reply {
  readonly status: number;
  readonly text: string;
}

/** Polls one host's API over a persistent connection. */
export class Observer {
  readonly host: RealHost;
  readonly #socketPath: string;
  readonly #token: string;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });

  private constructor(host: RealHost, socketPath: string, token: string) {
    this.host = host;
    this.#socketPath = socketPath;
    this.#token = token;
  }

  static async of(host: RealHost): Promise<Observer> {
    return new Observer(host, await host.tunnel(API_PORT), await host.token());
  }

  static all(hosts: readonly RealHost[]): Promise<readonly Observer[]> {
    return Promise.all(hosts.map((host) => Observer.of(host)));
  }

  get(path: string, timeoutMs = 10_000): Promise<Reply> {
    const headers = { authorization: `Bearer ${this.#token}` };
    return new Promise((resolve, reject) => {
      const options = { agent: this.#agent, socketPath: this.#socketPath, path, headers, timeout: timeoutMs };
      const sent = request(options, (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => {
          text += chunk;
        });
        response.on('error', reject);
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
      });
      sent.on('timeout', () => sent.destroy(new Error(`${this.host.name} did not respond to ${path} in time`)));
      sent.on('error', reject);
      sent.end();
    });
  }

  /** Polls until a response matches, and returns the monotonic time at which it arrived, in milliseconds. */
  async until(path: string, isMatch: (response: Reply) => boolean, deadlineMs = 60_000): Promise<number> {
    const endMs = performance.now() + deadlineMs;
    for (;;) {
      const response = await this.get(path);
      const nowMs = performance.now();
      if (isMatch(response)) return nowMs;
      if (nowMs > endMs) throw new Error(`${this.host.name} does not show it on ${path} after ${deadlineMs} ms`);
      await delay(PAUSE_MS);
    }
  }

  /** Measures the polling period (one request plus the pause) in milliseconds. */
  async period(path: string, polls: number): Promise<readonly number[]> {
    const periods: number[] = [];
    for (let poll = 0; poll < polls; poll++) {
      const startMs = performance.now();
      await this.get(path);
      await delay(PAUSE_MS);
      periods.push(performance.now() - startMs);
    }
    return periods;
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** Polls all hosts, and returns the monotonic time at which the last one matched, in milliseconds. */
export async function everywhere(
  observers: readonly Observer[],
  path: string,
  isMatch: (response: Reply) => boolean,
): Promise<number> {
  return Math.max(...(await Promise.all(observers.map((observer) => observer.until(path, isMatch)))));
}
