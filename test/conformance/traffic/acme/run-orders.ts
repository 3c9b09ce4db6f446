import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AcmeOrder } from '../../../../agent/traffic/certificates/acme.ts';
import { httpAcme } from '../../../../agent/traffic/certificates/http-acme.ts';
import { generateKey } from '../../../../agent/traffic/certificates/pem.ts';
import { startPebble } from './pebble.ts';

// Places orders with the real adapter in a private network namespace, and prints the outcomes as JSON.

using pebble = await startPebble(process.argv[2] ?? '');
const account = generateKey();

// Like the proxy, this responds to any token, and knows nothing about the orders.
await using proxy = createServer(({ url = '', headers }, response) => {
  if (headers.host?.startsWith('elsewhere.')) response.writeHead(404).end();
  else response.end(`${url.split('/').at(-1)}.${account.thumbprint}`);
}).listen(80, '127.0.0.1');

const cancel = new AbortController();
await using faulty = createTlsServer(pebble.tls, ({ url }, response) => {
  if (url === '/hangs') cancel.abort();
  else if (url === '/huge') response.end(Buffer.alloc(1024 * 1024));
  else response.writeHead(429, { 'retry-after': '7200' }).end();
}).listen(443, '127.0.0.1');
await Promise.all([once(proxy, 'listening'), once(faulty, 'listening')]);

const { directory, caPem } = pebble;
const defaults = {
  name: 'shop.example.com',
  directory,
  caPem,
  email: 'ops@example.com',
  accountKeyPem: account.keyPem,
};
const order = (change: Partial<AcmeOrder>, signal = new AbortController().signal) =>
  httpAcme({}).order({ ...defaults, ...change }, signal);

const outcomes = {
  first: await order({}),
  challengeFails: await order({ name: 'elsewhere.example.com' }),
  txtMissing: await order({ name: '*.example.com', publishTxt: async () => {} }),
  txtRefused: await order({ name: '*.example.com', publishTxt: () => Promise.reject(new Error('bad token')) }),
  refused: await order({ name: 'blocked.example' }),
  untrusted: await order({ caPem: undefined }),
  down: await order({ directory: 'https://127.0.0.1:1/dir' }),
  rateLimited: await order({ directory: 'https://127.0.0.1/limited' }),
  huge: await order({ directory: 'https://127.0.0.1/huge' }),
  cancelled: await order({ directory: 'https://127.0.0.1/hangs' }, cancel.signal),
  renewal: await order({}),
  longName: await order({ name: `${'a'.repeat(60)}.example.com` }),
};
process.stdout.write(JSON.stringify(outcomes));
