import { get } from 'node:http';
import { createInterface } from 'node:readline';

/**
 * An HTTP client that runs in one host's network namespace. Each line on standard input is a JSON map from app name to `host:port`
 * endpoints. It sends each app 20 requests per second, and retries a failed request once, on another host if it can. When standard input
 * closes, it prints the request counts by app.
 */
const EVERY_MS = 50;
const TIMEOUT_MS = 1_000;

interface Tally {
  requests: number;
  failed: number;
}

let places: Readonly<Record<string, readonly string[]>> = {};
const tallies: Record<string, Tally> = {};
let turn = 0;
let inFlight = 0;
let isOver = false;

function isOk(endpoint: string): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get(`http://${endpoint}/`, { agent: false, timeout: TIMEOUT_MS }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.once('timeout', () => request.destroy());
    request.once('error', () => resolve(false));
  });
}

async function ask(app: string, endpoints: readonly string[]): Promise<void> {
  const tally = tallies[app] ?? { requests: 0, failed: 0 };
  tallies[app] = tally;
  const [first, ...others] = endpoints.map((_, index) => endpoints[(turn + index) % endpoints.length]);
  const second = others.find((other) => other?.split(':')[0] !== first?.split(':')[0]) ?? others[0];
  tally.requests += 1;
  const isGood = (first !== undefined && (await isOk(first))) || (second !== undefined && (await isOk(second)));
  if (!isGood) tally.failed += 1;
}

function finish(): void {
  if (!isOver || inFlight > 0) return;
  clearInterval(timer);
  console.log(JSON.stringify(tallies));
}

const timer = setInterval(() => {
  if (isOver) return finish();
  turn += 1;
  for (const [app, endpoints] of Object.entries(places)) {
    inFlight += 1;
    void ask(app, endpoints).finally(() => {
      inFlight -= 1;
      finish();
    });
  }
}, EVERY_MS);

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  places = JSON.parse(line);
});
lines.on('close', () => {
  isOver = true;
  finish();
});
