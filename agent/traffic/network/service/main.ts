import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { collectWhenQuiet } from '../../../foundation/lib/collect-when-quiet.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { systemClock } from '../../../foundation/lib/system-clock.ts';
import { controlSocketIn, DEFAULT_NETWORK_DIR } from './control-protocol.ts';
import { serveControl } from './control-server.ts';
import { NetworkService } from './network-service.ts';

// The entry point of bin/shoal-network. It runs on every host, so it imports as little as it can: no schemas, no HTTP and no pino.

/** Creates a logger that writes one JSON line per entry to standard output. */
function createLog(context: object = {}): Log {
  const write = (level: string) => (fields: object, message: string) => {
    const entry = { level, time: new Date().toISOString(), ...context, ...fields, msg: message };
    const line = JSON.stringify(entry, (_key, value) => (value instanceof Error ? value.message : value));
    process.stdout.write(`${line}\n`);
  };
  return {
    debug: process.env.SHOAL_LOG_LEVEL === 'debug' ? write('debug') : () => undefined,
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: (fields) => createLog({ ...context, ...fields }),
  };
}

async function start(log: Log): Promise<void> {
  const directory = resolve(process.env.SHOAL_NETWORK_DIR || DEFAULT_NETWORK_DIR);
  process.umask(0o007);
  await mkdir(directory, { recursive: true, mode: 0o750 });
  const service = await NetworkService.start({ directory, clock: systemClock, log });
  const server = await serveControl(service, controlSocketIn(directory));
  for (const signal of ['SIGTERM', 'SIGINT']) {
    process.once(signal, () => {
      server.close();
      void service.stop().finally(() => process.exit());
    });
  }
  collectWhenQuiet(systemClock);
  log.info({ directory }, 'network service started');
}

const log = createLog();
// A top-level await would stop the bundler from merging small files.
start(log).catch((error: unknown) => {
  log.error({ error }, 'the network service cannot start');
  process.exit(1);
});
