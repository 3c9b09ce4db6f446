import { describe, expect, it, onTestFinished } from 'vitest';
import { probeCommandOf } from '../../../agent/data/databases/adopt/scripts.ts';
import { START_REDIS_SH, START_VALKEY_SH } from '../../../agent/data/databases/programs/generated.ts';
import { shellCommandOf, taskCommandOf } from '../../../agent/data/databases/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

const HOSTILE_PASSWORD = `a "b' \\x41 $(id)`;

if (!hasProgram('redis-server')) it.todo('runs the programs of Redis and Valkey: they need redis-server');

describe.runIf(hasProgram('redis-server')).each([
  ['redis', START_REDIS_SH],
  ['valkey', START_VALKEY_SH],
] as const)('the programs of %s', (engine, startScript) => {
  /** Starts Redis as a database's container does. Debian 12 has no Valkey, so Redis has the names of both. */
  async function startServer(password: string) {
    const server = new LocalServer(engine, () => ({ REDISCLI_AUTH: password }));
    onTestFinished(() => server.stop());
    server.addProgram('docker-entrypoint.sh', 'exec "$@"');
    server.addProgram('start', startScript);
    server.addProgram(`${engine}-cli`, 'exec /usr/bin/redis-cli -s socket "$@"');
    for (const tool of ['server', 'check-rdb'])
      server.addProgram(`${engine}-${tool}`, `exec /usr/bin/redis-${tool} "$@"`);
    const start = () => server.start('exec start --port 0 --unixsocket socket', `${engine}-cli ping | grep PONG`);
    await start();
    return { server, start, cli: (...args: string[]) => server.runCommand([...shellCommandOf(engine, '0'), ...args]) };
  }

  it('starts a server that needs its password, whatever that contains', async () => {
    const { server, cli } = await startServer(HOSTILE_PASSWORD);
    expect(cli('config', 'get', 'requirepass')).toBe(`requirepass\n${HOSTILE_PASSWORD}`);
    expect(server.runCommand(['env', '-u', 'REDISCLI_AUTH', `${engine}-cli`, 'ping'])).toContain('NOAUTH');
  });

  it('loads a dump as the data of the next server', async () => {
    const { server, start, cli } = await startServer('');
    cli('set', 'order', '7');
    server.runCommand(['sh', '-c', '"$@" >saved', 'sh', ...taskCommandOf(engine, 'dump')]);
    cli('set', 'order', '8');
    // The server's folder takes the place of /data, whose owner gets the files.
    server.run('chown 65534:65534 .');
    const load = taskCommandOf(engine, 'load').map((word) => word.replace('cd /data', ''));
    server.runCommand(load, server.run('cat saved'));
    await server.halt();
    await start();
    expect(cli('get', 'order')).toBe('7');
  });

  it('finds the password and the options of a server that is adopted', async () => {
    const { server } = await startServer('secret');
    const output = server.runCommand(probeCommandOf(engine), "--requirepass secret --appendonly no --save '60 1'");
    const [version, ...fields] = output.split('\0');
    expect(version).toMatch(/^\d+\.\d+/);
    expect(fields).toEqual([server.folder, 'default', '0', 'secret', '', '--save', '60 1', '']);
  });
});
