import { expect } from 'vitest';
import { begin } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { composeWith, onShop, url } from './git-scenario.ts';

atEveryStep('push', {
  run: (play) =>
    onShop(async ({ mesh, repository, ...shop }) => {
      repository.commit(composeWith({ web: null, worker: null }));
      await shop.connect({ url, pollIntervalMs: 0 });
      let trials = 0;
      await play(mesh, async () => {
        const head = { ref: 'refs/heads/main', commit: repository.commit({ 'api/code': `${++trials}` }) };
        const builds = () => mesh.host(1).platform.builds.list('shop');
        const before = builds().length;
        return {
          start: (via) => begin(mesh, via, { kind: 'git-stack.push', stack: 'shop', trigger: 'manual', ...head }),
          check({ state }) {
            const { platform } = mesh.host(1);
            const { deploy, deploys = [] } = platform.stacks.get('shop')?.item ?? {};
            const isDeployed = state === 'succeeded';
            expect(state).not.toBe('failed');
            expect(platform.gitStacks.get('shop').push?.state).toBe(isDeployed ? 'succeeded' : 'failed');
            expect(deploys.filter(({ commit }) => commit === head.commit)).toHaveLength(1);
            expect(deploy?.commit === head.commit).toBe(isDeployed);
            expect(builds().length).toBeLessThanOrEqual(before + 1);
            expect(builds().filter(({ finishedAt }) => finishedAt === undefined)).toEqual([]);
          },
        };
      });
    }, 3),
});
