import { expect, it } from 'vitest';
import { labelKeys } from '../../../../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onMesh } from '../../../framework/agent-scenario.ts';
import { push, testImage } from '../../../images/registry/image-scenario.ts';
import { stackOn } from '../../../stacks/deploys/stack-scenario.ts';
import { restoresOf } from './scenario.ts';

const pushed = testImage('one', MiB);
const PUSHED = `127.0.0.1:5000/shop/api@${pushed.digest}`;
const options = { hosts: 2, latencyMs: 2, localImages: ['other:1'], registry: [PUSHED] };

/** Lists the images of an app's running containers. */
const imagesOf = (mesh: MemoryMesh, app: string): string[] =>
  mesh.running
    .flatMap(({ engine }) => engine.containers)
    .flatMap(({ labels, state, image }) => (state === 'running' && labels[labelKeys.app] === app ? image : []));

const runsOther = (mesh: MemoryMesh, app: string): Promise<number> =>
  mesh.until(`${app} runs its new image`, () => imagesOf(mesh, app).includes('other:1'));

it('a backup from during a rollout brings back the version that had succeeded', () =>
  onMesh(options, async (mesh) => {
    const restores = restoresOf(mesh, 'team');
    await deployed(mesh, 1, deployOf('web', 2));
    await begin(mesh, 1, { ...deployOf('web', 3, { image: 'other:1' }), canary: { count: 1 } });
    await runsOther(mesh, 'web');
    const backup = await restores.backUp();
    await deployed(mesh, 1, deployOf('web', 1, { image: 'other:1', env: { LATER: '1' } }));

    await restores.restore({ backup });
    expect(imagesOf(mesh, 'web')).toEqual(['test:1', 'test:1']);
  }));

it('a backup from during the deploy of a stack has and brings back the images of the deploy before', () =>
  onMesh(options, async (mesh) => {
    const [stack, restores] = [stackOn(mesh), restoresOf(mesh, 'shop')];
    await push(mesh, 1, pushed, 'shop/api', '1');
    const web = 'deploy: { replicas: 2 }, depends_on: [api]';
    await stack.up({ api: 'image: "shop/api:1"', web });
    const next = { api: 'image: "other:1"', web: `image: "other:1", ${web}, x-shoal: { canary: 1 }` };
    const id = await begin(mesh, 1, await stack.commandOf(next));
    await runsOther(mesh, 'web');
    const api = () =>
      mesh
        .host(1)
        .platform.apps('shop')
        .find(({ item }) => item.name === 'api')?.item;
    await mesh.until('the rollout of api has ended', () => api()?.deployments[0]?.reached?.length === 2);
    const backup = await restores.backUp();
    await mesh.run(1, { kind: 'app.rollout', stack: 'shop', app: 'web', cluster: 'default', action: 'continue' });
    expect(await restores.problemOf(id)).toBeUndefined();

    await restores.restore({ backup });
    expect([imagesOf(mesh, 'api'), imagesOf(mesh, 'web')]).toEqual([[PUSHED], ['test:1', 'test:1']]);
  }));
