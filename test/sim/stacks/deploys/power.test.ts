import { expect, it } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import { watchContainers } from '../../../framework/linked-containers.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { begin } from '../../framework/agent-scenario.ts';

const { mesh, cli, fails, envOf } = await startStackCli(3, { localImages: ['redis:8'] });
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

/** Runs an operation, and returns its steps in groups of those that ran at the same time. */
async function orderOf(verb: PowerVerb): Promise<string[]> {
  const id = await begin(mesh, 1, platform.stacks.powerCommand('shop', verb, {}));
  const groups = new Set<string>();
  await mesh.until('the operation has ended', () => {
    const { steps = [], finishedAt } = platform.operation(id) ?? {};
    const active = steps.filter(({ depth, state }) => depth === 0 && ['running', 'waiting'].includes(state));
    const text = active.map(({ name }) => name).join(', ');
    if (![...groups].some((group) => group.includes(text)) && text !== '') groups.add(text);
    return finishedAt !== undefined;
  });
  expect(platform.operation(id)?.state).toBe('succeeded');
  return [...groups];
}

it('stops a stack against the order of its dependencies, and starts the same containers again', async () => {
  await cli('up shop', { files: filesWith('one') });
  const before = ids();
  expect(await orderOf('stop')).toEqual(['stop web', 'stop cache, stop db']);
  expect(running()).toEqual([]);
  expect(await orderOf('start')).toEqual(['start cache, start db', 'start web']);
  expect([running(), ids()]).toEqual([['cache', 'db', 'web'], before]);
});

it('restarts the stopped apps together and first, and the others one at a time', async () => {
  const before = ids();
  expect(await orderOf('restart')).toEqual(['restart cache', 'restart db', 'restart web']);
  expect(ids().filter((id) => before.includes(id))).toEqual([]);
  await cli('stop shop/db');
  await cli('stop shop/cache');
  expect(running()).toEqual(['web']);
  expect(await orderOf('restart')).toEqual(['restart cache, restart db', 'restart web']);
  expect(running()).toEqual(['cache', 'db', 'web']);
});

it('restarts no further app after one has not come back', async () => {
  const before = ids();
  const id = (await cli('restart shop -d -q')).trim();
  const childId = () => platform.operation(id)?.steps?.[0]?.operationIds?.[0];
  await mesh.until('the first app restarts', () => childId() !== undefined);
  await mesh.cancel(1, childId() ?? '');
  expect((await mesh.finished(1, id)).state).not.toBe('succeeded');
  const others = platform.containers({ stack: 'shop' }).filter(({ app }) => app !== 'cache');
  expect(others.filter((each) => !before.includes(each.id))).toEqual([]);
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

it('fails a start if an app keeps exiting', async () => {
  await cli('deploy flaky/crash --image test:1 --health-cmd true');
  await cli('stop flaky');
  const id = await begin(mesh, 1, platform.stacks.powerCommand('flaky', 'start', {}));
  await mesh.until('the start has ended', () => {
    for (const { engine } of mesh.hosts)
      for (const each of engine.containers)
        if (each.labels[labelKeys.app] === 'crash' && each.state === 'running') engine.exit(each.engineId, 1);
    return platform.operation(id)?.finishedAt !== undefined;
  });
  expect(platform.operation(id)?.problem?.detail).toContain('does not stay up');
});

it('leaves a database running unless it is named', async () => {
  watchContainers(mesh);
  await cli('db create shop/kv --engine redis --image redis:8');
  expect(await cli('stop shop')).toContain('shoal stop shop/kv');
  expect(running()).toEqual(['kv']);
  await cli('stop shop/kv');
  expect(running()).toEqual([]);
  await cli('stack start shop');
  expect(running()).toEqual(['cache', 'db', 'kv', 'web']);
});

it('starts the other apps if the host of one is lost, and then fails', async () => {
  for (const host of ['h1', 'h3']) await cli(`host set ${host} --label place=${host}`);
  await cli('deploy far/a --image test:1 --constraint place==h3');
  await cli('deploy far/b --image test:1 --constraint place==h1');
  await cli('stop far');
  mesh.kill(3);
  await mesh.advance(20_000);
  expect(await fails('start far')).toContain('far/a was not started on h3');
  expect(running('far')).toEqual(['b']);
});
