import { expect } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { atEveryStep, type EveryStepScenario, type Trial } from '../../framework/every-step.ts';
import { context, type Services, stackOn, type TestStack } from './stack-scenario.ts';

// Loading a library takes real time, during which the virtual clock would run on.
await import('../../../../agent/data/forks/plan-fork.ts');

const FIRST: Services = { web: '', old: '' };
const SECOND: Services = { web: 'image: "other:1", depends_on: [db]', db: '' };
const remove = { kind: 'stack.delete', stack: 'shop', volumes: true } as const;

/** Runs trials on a mesh where each begins with the first deploy. */
const onStack =
  (trialOf: (stack: TestStack, mesh: MemoryMesh) => Trial | Promise<Trial>): EveryStepScenario['run'] =>
  (play) =>
    onMesh({ hosts: 3, latencyMs: 2, localImages: ['other:1'] }, (mesh) =>
      play(mesh, async () => {
        const stack = stackOn(mesh);
        await stack.up(FIRST);
        return trialOf(stack, mesh);
      }),
    );

/** Checks which apps the stack has, and that the hosts run nothing else. */
async function expectRunning(mesh: MemoryMesh, services: Services): Promise<void> {
  const wanted = Object.entries(services).map(([app, keys]) => `${app} ${keys.includes('other') ? 'other' : 'test'}:1`);
  const running = () =>
    mesh.hosts
      .flatMap(({ engine }) => engine.containers)
      .flatMap(({ labels, image, state }) => (state === 'running' ? `${labels[labelKeys.app]} ${image}` : []));
  await mesh.until(`only ${wanted} run`, () => `${running().sort()}` === `${wanted.sort()}`);
  const apps = mesh.host(1).platform.stacks.get('shop')?.item.apps ?? [];
  expect(apps.map(({ name }) => name).sort()).toEqual(Object.keys(services).sort());
}

atEveryStep('stack-deploy', {
  run: onStack((stack, mesh) => ({
    start: async (via) => begin(mesh, via, await stack.commandOf(SECOND)),
    async check({ state }) {
      expect(state).not.toBe('failed');
      await expectRunning(mesh, state === 'succeeded' ? SECOND : FIRST);
    },
  })),
});

atEveryStep('stack-rollback', {
  run: onStack(async (stack, mesh) => {
    const changed = { ...FIRST, web: 'image: "other:1"' };
    await stack.up(changed);
    return {
      start: async (via) =>
        begin(mesh, via, await mesh.settle(mesh.host(1).platform.stacks.rollbackCommand('shop', undefined, context))),
      async check({ state }) {
        expect(state).not.toBe('failed');
        await expectRunning(mesh, state === 'succeeded' ? FIRST : changed);
      },
    };
  }),
});

atEveryStep('stack-deploy', {
  name: 'a deploy whose last app fails',
  run: onStack((stack, mesh) => ({
    start: async (via) =>
      begin(
        mesh,
        via,
        await stack.commandOf({ web: 'image: "other:1"', bad: 'command: [sh, -c, "exit 1"], depends_on: [web]' }),
      ),
    async check({ state, problem }) {
      expect(state).not.toBe('succeeded');
      // A user who cancels an undo step is told so.
      if (!problem?.detail.includes('could not undo')) await expectRunning(mesh, FIRST);
    },
  })),
});

atEveryStep('stack-remove', {
  run: onStack((_stack, mesh) => ({
    start: (via) => begin(mesh, via, remove),
    async check({ state }) {
      expect([state, mesh.host(1).platform.stacks.get('shop')]).toEqual(['succeeded', undefined]);
      await expectRunning(mesh, {});
    },
  })),
});

const toBin = { kind: 'stack.delete', stack: 'shop', toBin: true } as const;
const undelete = { kind: 'stack.undelete', stack: 'shop' } as const;

atEveryStep('stack-bin', {
  run: onStack(async (stack, mesh) => {
    await stack.up(SECOND);
    return {
      start: (via) => begin(mesh, via, toBin),
      async check({ state }) {
        expect(state).toBe('succeeded');
        await mesh.until('nothing runs', () => mesh.hosts.every(({ engine }) => engine.containers.length === 0));
        await deployed(mesh, 1, undelete);
      },
    };
  }),
});

atEveryStep('stack-undelete', {
  run: onStack(async (stack, mesh) => {
    await stack.up(SECOND);
    await deployed(mesh, 1, toBin);
    return {
      start: (via) => begin(mesh, via, undelete),
      async check({ state }) {
        expect(state).toBe('succeeded');
        await expectRunning(mesh, SECOND);
      },
    };
  }),
});

const power = (mesh: MemoryMesh, verb: PowerVerb) => mesh.host(1).platform.stacks.powerCommand('shop', verb, {});

for (const [kind, verb] of [
  ['stop-apps', 'stop'],
  ['start-apps', 'start'],
  ['restart-apps', 'restart'],
] as const)
  atEveryStep(kind, {
    run: onStack(async (_stack, mesh) => {
      if (verb === 'start') await deployed(mesh, 1, power(mesh, 'stop'));
      return {
        start: (via) => begin(mesh, via, power(mesh, verb)),
        async check({ state }) {
          expect(state).not.toBe('failed');
          const running = mesh.hosts.flatMap(({ engine }) => engine.containers).filter((c) => c.state === 'running');
          if (state === 'succeeded') expect(running.length > 0).toBe(verb !== 'stop');
          await deployed(mesh, 1, power(mesh, 'start'));
          await expectRunning(mesh, FIRST);
        },
      };
    }),
  });

atEveryStep('stack-fork', {
  run: onStack(async (_stack, mesh) => {
    const { stacks, forks } = mesh.host(1).platform;
    if (stacks.get('copy')) await deployed(mesh, 1, { ...remove, stack: 'copy' });
    await mesh.advance(500);
    return {
      start: async (via) => begin(mesh, via, await mesh.settle(forks.command('shop', { name: 'copy' }, context))),
      check({ state }) {
        const status = mesh.host(1).platform.stacks.get('copy')?.item.status;
        expect([state, status]).toEqual(state === 'succeeded' ? [state, 'deployed'] : ['cancelled', undefined]);
      },
    };
  }),
});
