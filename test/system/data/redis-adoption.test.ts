import { describe, expect, it, onTestFinished } from 'vitest';
import { appendOnlyCommandOf, dropTemporaryRdbCommandOf } from '../../../agent/data/databases/adopt/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

if (!hasProgram('redis-server')) it.todo('undoes the adoption of Redis: it needs redis-server');

/** Runs a server that has one key. It listens only on a socket, which a `redis-cli` in its folder knows. */
async function startRedis(options: string) {
  const server = new LocalServer('redis');
  server.addProgram('redis-cli', 'exec /usr/bin/redis-cli -s socket "$@"');
  const start = () => server.start(`exec redis-server --port 0 --unixsocket socket ${options}`, 'redis-cli dbsize');
  await start();
  onTestFinished(() => server.stop());
  server.run('redis-cli set order 7');
  return {
    run: (command: string[]) => server.runCommand(command),
    async orderAfterRestart() {
      await server.halt();
      await start();
      return server.run('redis-cli get order').toString().trim();
    },
  };
}

describe.runIf(hasProgram('redis-server'))('an undone adoption of Redis', () => {
  it.each([
    ['without persistence', "--save ''", ''],
    ['with snapshots', '', '7'],
  ])('keeps the data of a server %s, which then restarts as it did before', async (_, options, later) => {
    const { run, orderAfterRestart } = await startRedis(options);
    run(appendOnlyCommandOf('redis'));
    expect(await orderAfterRestart()).toBe('7');
    run(dropTemporaryRdbCommandOf('redis'));
    expect(await orderAfterRestart()).toBe(later);
  });

  it('leaves no snapshot if the server was never stopped', async () => {
    const { run, orderAfterRestart } = await startRedis("--save ''");
    run(appendOnlyCommandOf('redis'));
    run(dropTemporaryRdbCommandOf('redis'));
    expect(await orderAfterRestart()).toBe('');
  });

  it('keeps a snapshot that its user has taken', async () => {
    const { run, orderAfterRestart } = await startRedis("--save ''");
    run(['redis-cli', 'save']);
    run(appendOnlyCommandOf('redis'));
    await orderAfterRestart();
    run(dropTemporaryRdbCommandOf('redis'));
    expect(await orderAfterRestart()).toBe('7');
  });
});
