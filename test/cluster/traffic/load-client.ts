import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

// usage: node load-client.ts URL
// Sends POST requests on four keep-alive connections until standard input ends. Prints one line per request: "ok BODY" or "failed WHY".

const CONNECTIONS = 4;
/** Keeps the load light enough for hosts that share two cores. */
const PAUSE_MS = 20;
const TIMEOUT_MS = 20_000;

const [url = ''] = process.argv.slice(2);
const agent = new Agent({ keepAlive: true });
let isRunning = true;
process.stdin.resume().once('end', () => {
  isRunning = false;
});

const post = (): Promise<string> =>
  new Promise((resolve) => {
    const fail = (error: Error) => resolve(`failed ${error.message}`);
    request(url, { method: 'POST', agent, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
      text(response).then(
        (body) => resolve(response.statusCode === 200 ? `ok ${body.trim()}` : `failed ${response.statusCode}`),
        fail,
      );
    })
      .on('error', fail)
      .end('vote');
  });

await Promise.all(
  Array.from({ length: CONNECTIONS }, async () => {
    while (isRunning) {
      console.log(await post());
      await delay(PAUSE_MS);
    }
  }),
);
agent.destroy();
