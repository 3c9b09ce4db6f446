import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli, fails, json, envOf } = await startStackCli(3, { localImages: ['postgres:18'] });
const { platform } = mesh.host(1);

const filesWith = (mode: string) =>
  composeOf(`depends_on: [db], environment: { MODE: ${mode} }`, {
    others: 'db: { image: "test:1" }, cache: { image: "test:1" }',
  });
const running = (stack = 'shop') =>
  platform
    .containers({ stack })
    .flatMap(({ app, phase }) => (phase === 'running' ? app : []))
    .sort();
const ids = () => platform.containers({ stack: 'shop' }).map(({ id }) => id);

interface Step {
  readonly name: string;
  readonly startedAt: string;
  readonly finishedAt: string;
}
/** Runs a command, and returns its steps in groups of those that overlapped. */
async function orderOf(line: string): Promise<string[]> {
  const { steps, state }: { steps: Step[]; state: string } = await json(line);
  expect(state).toBe('succeeded');
  const doneBefore = ({ startedAt }: Step) => steps.filter(({ finishedAt }) => finishedAt <= startedAt).length;
  return [...Map.groupBy(steps, doneBefore).values()].map((group) => group.map(({ name }) => name).join(', '));
}

it('stops a stack against the order of its dependencies, and starts the same containers again', async () => {
  await cli('up shop', { files: filesWith('one') });
  const before = ids();
  expect(await orderOf('stop shop')).toEqual(['stop web', 'stop cache, stop db']);
  expect(running()).toEqual([]);
  expect(await orderOf('stack start shop')).toEqual(['start cache, start db', 'start web']);
  expect([running(), ids()]).toEqual([['cache', 'db', 'web'], before]);
});

it('restarts the stopped apps together and first, and the others one at a time', async () => {
  const before = ids();
  expect(await orderOf('restart shop')).toEqual(['restart cache', 'restart db', 'restart web']);
  expect(ids().filter((id) => before.includes(id))).toEqual([]);
  await cli('stop shop/db');
  await cli('stop shop/cache');
  expect(running()).toEqual(['web']);
  expect(await orderOf('restart shop')).toEqual(['restart cache, restart db', 'restart web']);
  expect(running()).toEqual(['cache', 'db', 'web']);
});

it('rolls a stack back, and refuses a flag that it would ignore', async () => {
  await cli('up shop', { files: filesWith('two') });
  await cli('rollback shop --dry-run');
  expect(await fails('rollback shop --batch 1')).toContain('--batch cannot be used');
  expect(await fails('restart shop --dry-run')).toContain('--dry-run cannot be used');
  expect(envOf('shop')).toEqual({ MODE: 'two' });
  await cli('rollback shop --to 1');
  expect(envOf('shop')).toEqual({ MODE: 'one' });
});

it('takes a name without a slash for the stack, even if an app has it too', async () => {
  await cli('deploy web/site --image test:1');
  expect(await cli('ps web')).not.toContain('shop-web');
  expect(await cli('logs web --debug')).not.toContain('/stacks/shop/');
  await cli('stop web');
  expect([running('web'), running()]).toEqual([[], ['cache', 'db', 'web']]);
  expect(await fails('stop cache')).toContain('next: shoal stop shop/cache');
  expect(running()).toContain('cache');
});

it('refuses those who may not, an unknown app, a second operation and a stack in the bin', async () => {
  for (const user of ['guest', 'developer']) await fails('stop shop', { user });
  expect(await fails('stop shop/wbe')).toContain('Did you mean shop/web?');
  const id = (await cli('restart shop -d -q')).trim();
  expect(await fails('stop shop')).toContain(id);
  await cli(`op watch ${id}`);
  await cli('stack rm web');
  expect(await fails('start web')).toContain('in the bin');
});

it('leaves a database running unless it is named', async () => {
  await cli('db create shop/pg --engine postgres');
  expect(await cli('stop shop')).toContain('shoal stop shop/pg');
  expect(running()).toEqual(['pg']);
  await cli('stop shop/pg');
  expect(running()).toEqual([]);
  await cli('start shop');
  expect(running()).toEqual(['cache', 'db', 'pg', 'web']);
});

it('starts the other apps if the host of one is lost, and then fails', async () => {
  await cli('deploy far/a --image test:1 --constraint name==h3');
  await cli('deploy far/b --image test:1 --constraint name==h1');
  await cli('stop far');
  await mesh.kill(3);
  await mesh.advance(20_000);
  expect(await fails('start far')).toContain('far/a was not started on h3');
  expect(running('far')).toEqual(['b']);
});
