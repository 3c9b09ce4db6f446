import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';

// Places numbered orders over HTTPS until standard input is closed, and prints `ok NUMBER ADDRESS` or `failed NUMBER REASON` for each.
// It resolves the name every time, and never retries. Arguments: the shop's name, the resolver, and the file of the only trusted CA.

const [name = '', server = '', caFile = ''] = process.argv.slice(2);
const ca = readFileSync(caFile);
const resolver = new Resolver({ timeout: 3_000, tries: 3 });
resolver.setServers([server]);
process.stdin.on('end', () => process.exit()).resume();

async function order(number: number): Promise<string> {
  const addresses = await resolver.resolve4(name);
  const host = addresses[number % addresses.length];
  const options = { host, servername: name, ca, method: 'POST', path: `/${number}`, headers: { host: name } };
  const status = await new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(90_000);
    request({ ...options, agent: false, signal }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end();
  });
  return status === 200 ? `ok ${number} ${host}` : `failed ${number} ${status}`;
}

for (let number = 1; ; number++) {
  console.log(
    await order(number).catch((error: unknown) => `failed ${number} at ${new Date().toISOString()}: ${error}`),
  );
  await delay(300);
}
