import { expect } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { atEveryStep, type EveryStepScenario, type Trial } from '../../framework/every-step.ts';
import { CRASHES, type OldProject, runOldProject, three } from './scenario.ts';

/** Runs each trial on a new project. Its host is the stack's steward, and loses power with every kill of its agent. */
const onProject =
  (trialOf: (project: OldProject, mesh: MemoryMesh) => Trial | Promise<Trial>): EveryStepScenario['run'] =>
  (play) =>
    onMesh(three, (mesh) => {
      const [kill, restart] = [mesh.kill.bind(mesh), mesh.restart.bind(mesh)];
      mesh.kill = (number) => {
        kill(number);
        mesh.host(number).engine.crash();
      };
      mesh.restart = (number) => {
        mesh.host(number).engine.recover();
        return restart(number);
      };
      let count = 0;
      return play(mesh, async () => {
        const stack = `shop${++count}`;
        return trialOf(await runOldProject(mesh, mesh.host(mesh.stewardOf(`stacks/${stack}`)), stack), mesh);
      });
    });

atEveryStep('stack-adopt', {
  run: onProject((project) => ({
    start: () => project.begin(),
    check: ({ state }) => (state === 'succeeded' ? project.expectAdopted() : project.expectGivenBack()),
  })),
});

atEveryStep('stack-adopt', {
  name: 'an adoption whose app crashes',
  run: onProject((project) => ({ start: () => project.begin(CRASHES), check: project.expectGivenBack })),
});

atEveryStep('adoption-undo', {
  run: onProject(async (project, mesh) => {
    await project.adopt();
    return {
      start: (via) => begin(mesh, via, { kind: 'adoption.undo', stack: project.stack }),
      async check({ state }) {
        await (state === 'succeeded' ? project.expectGivenBack() : project.expectAdopted());
        expect(mesh.host(1).platform.stacks.get(project.stack) === undefined).toBe(state === 'succeeded');
      },
    };
  }),
});

atEveryStep('adoption-finish', {
  run: onProject(async (project, mesh) => {
    await project.adopt();
    return {
      start: (via) => begin(mesh, via, { kind: 'adoption.finish', stack: project.stack }),
      async check({ state }) {
        await project.expectAdopted();
        expect(state).toBe('succeeded');
        expect(project.host.engine.containers.map(({ name }) => name)).not.toContain(project.container.name);
      },
    };
  }),
});
