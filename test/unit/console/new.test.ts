import { expect, it } from 'vitest';
import { stagesOf } from '../../../console/screens/foundation/operations/stages.ts';
import { nameInCompose, nameInImage, nameInUrl, uniqueName } from '../../../console/screens/stacks/new/suggest-name.ts';
import type { Push } from '../../../protocol/schemas/stacks/git-stack.ts';

it.each([
  [nameInUrl('https://git.test/team/My_Site.git/'), 'my-site'],
  [nameInUrl('git@git.test:shop.git'), 'shop-3'],
  [nameInImage('registry.test:5000/team/api:1@sha256:0'), 'api'],
  [nameInCompose('services:\n  a:\n    image: ghost:5\nname: "blog"'), 'blog'],
  [nameInCompose('services:\n  a:\n    image: ghost:5'), 'ghost'],
  [nameInCompose('services:'), 'app'],
  [nameInCompose(''), ''],
])('suggests a free name for "%s"', (text, name) => expect(uniqueName(text, ['shop', 'shop-2'])).toBe(name));

type Parts = Parameters<typeof stagesOf>;
const builds = [{ services: ['web'], buildId: 'b' }] as Push['builds'];
const releaseCommand = (state: 'waiting' | 'running' | 'done' | 'failed') => [{ app: 'web', state, operationIds: [] }];

it.each<[Parts[0], Parts[1], string]>([
  [{ state: 'queued', builds: [] }, undefined, 'fetch running, rollout waiting, finish waiting'],
  [{ state: 'failed', builds: [] }, undefined, 'fetch failed, rollout skipped, finish skipped'],
  [{ state: 'failed', builds }, undefined, 'fetch done, build failed, rollout skipped, finish skipped'],
  [{ state: 'waiting', builds }, undefined, 'fetch done, build done, rollout waiting, finish waiting'],
  [{ state: 'succeeded', builds: [] }, undefined, 'fetch done, rollout done, finish done'],
  [
    undefined,
    { state: 'running', releaseCommands: releaseCommand('running') },
    'releaseCommand running, rollout waiting, finish waiting',
  ],
  [
    undefined,
    { state: 'failed', releaseCommands: releaseCommand('failed') },
    'releaseCommand failed, rollout skipped, finish skipped',
  ],
  [
    undefined,
    { state: 'failed', releaseCommands: releaseCommand('waiting') },
    'releaseCommand skipped, rollout failed, finish skipped',
  ],
  [
    undefined,
    { state: 'cancelled', releaseCommands: releaseCommand('done') },
    'releaseCommand done, rollout skipped, finish skipped',
  ],
])('lists the stages of %j and %j', (push, operation, stages) =>
  expect(
    stagesOf(push, operation)
      .map(({ name, state }) => `${name} ${state}`)
      .join(', '),
  ).toBe(stages),
);
