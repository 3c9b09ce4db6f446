import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { shortDigestOf } from '../../../../protocol/data/update-window.ts';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { TAG_CACHE_MS } from './shop-scenario.ts';
import { Publisher } from './update-scenario.ts';

const { mesh, folder, cli, fails, json } = await startStackCli();
const hub = new Publisher(mesh);
const files = { 'compose.yaml': 'services: { web: { image: "acme/shop:1", restart: always } }' };
const developer = { user: 'developer' };

async function publish(...args: [name: string, flaw?: 'crashes']): Promise<string> {
  await mesh.advance(TAG_CACHE_MS);
  return shortDigestOf(hub.publish('acme/shop:1', ...args));
}

beforeAll(async () => {
  await publish('v1');
  await cli('up shop', { files, ...developer });
  await cli('up secret', { files });
});

it('shows a new digest, and deploys it after a trial', async () => {
  const digest = await publish('v2');
  const row = new RegExp(`shop/web +acme/shop:1 +\\w{12} +${digest} .* no +available`);
  expect(await cli('stack updates ls shop --refresh', developer)).toMatch(row);
  expect(await cli('stack updates ls', developer)).toMatch(row);
  await cli('stack updates set shop --healthy-for 5s', developer);
  const output = await cli('stack updates run shop', developer);
  expect(output).toMatch(/Check the copy with the current images[\s\S]*proves only that these apps start: web/);
  expect([output.includes('-trial-'), hub.running('shop/web')]).toEqual([false, ['v2']]);
  expect(await cli('stack history shop')).toMatch(/update/);

  await publish('v3', 'crashes');
  expect(await fails('stack updates run shop', developer)).toContain('panic: no config');
  expect(await cli('stack updates ls shop', developer)).toMatch(/skipped[\s\S]*--digest \w{12}[\s\S]*panic/);
  expect(hub.everRan('shop/web')).toEqual(['v1', 'v2']);
});

it("keeps other teams' stacks, commands and output from those who may not see them", async () => {
  for (const line of ['ls secret', 'set secret --on', 'run secret']) await fails(`stack updates ${line}`, developer);
  for (const line of ['set shop --on', 'run shop --force']) await fails(`stack updates ${line}`, { user: 'guest' });
  await cli('stack updates set shop --check web=hunter2');
  const seen = JSON.stringify(await json('stack updates ls shop', { user: 'guest' }));
  expect(seen).toMatch(/"newDigest":"sha256:/);
  expect(seen).not.toMatch(/hunter2|panic/);
});

it('warns when it is turned on, and exports and applies the choices', async () => {
  await cli('stack updates set shop --reset');
  expect(await fails('stack updates set shop --app web')).toContain('--on');
  expect(await fails('stack updates set shop --window nightly')).toContain('02:00-05:00');
  expect(await cli('stack updates set shop --on --min-age 7d --window 02:00-05:00')).toContain('proves only');
  const chosen = { isEnabled: true, minAgeMs: 7 * 86_400_000, window: '02:00-05:00' };
  const directory = join(folder, 'mesh');
  await cli(`export -o ${directory}`);
  expect(readFileSync(join(directory, 'stacks/shop.yaml'), 'utf8')).toMatch(/updates:\n +isEnabled: true\n +minAge: /);
  await cli('stack updates set shop --off --allow-missing');
  expect(await cli(`apply -f ${directory} --yes`)).toContain('image updates of stack shop');
  expect((await json('stack updates ls shop')).chosen).toEqual(chosen);
  expect(await cli(`apply -f ${directory} --yes`)).not.toContain('image updates');
});
