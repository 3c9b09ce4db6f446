import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { startPebble } from '../../conformance/traffic/acme/pebble.ts';

// Runs pebble in a test host until standard input is closed.
// Arguments: its own address, the address that names resolve to, and optionally a resolver to ask instead.

await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-pebble-'));
using pebble = await startPebble(folder.path, process.argv[2], process.argv[3], process.argv[4]);
const { directory, caPem, rootUrl } = pebble;
process.stdout.write(`${JSON.stringify({ directory, caPem, rootUrl })}\n`);
await text(process.stdin);
