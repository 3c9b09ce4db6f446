import { spawn } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { startPebble } from '../../conformance/traffic/acme/pebble.ts';
import { startKnot } from '../../framework/knot.ts';

// Runs Knot for example.com, Unbound and Pebble until standard input is closed.
// Arguments: the address of Unbound and Pebble, the address of Knot, and the records of the zone.

const [address = '', knotAddress = '', ...records] = process.argv.slice(2);
await using stack = new AsyncDisposableStack();
const folder = stack.use(await mkdtempDisposable(join(tmpdir(), 'shoal-dns-01-')));
const knot = stack.adopt(await startKnot(knotAddress, 53, [`ns A ${knotAddress}`, '@ NS ns', ...records]), ({ stop }) =>
  stop(),
);
knot.update('zone example.com', 'update delete example.com. NS ns.invalid.');
const config = join(folder.path, 'unbound.conf');
await writeFile(
  config,
  `server: interface: ${address} access-control: 0.0.0.0/0 allow username: "" chroot: "" pidfile: "" module-config: iterator
  use-syslog: no cache-max-ttl: 1 stub-zone: name: example.com stub-addr: ${knotAddress}\n`,
);
stack.adopt(spawn('/usr/sbin/unbound', ['-d', '-c', config], { stdio: 'ignore' }), (unbound) => void unbound.kill());
const { directory, caPem, rootUrl } = stack.use(await startPebble(folder.path, address, address, `${address}:53`));
process.stdout.write(`${JSON.stringify({ directory, caPem, rootUrl, secret: knot.secret })}\n`);
await text(process.stdin);
