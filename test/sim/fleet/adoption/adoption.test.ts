import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { runOldContainer } from '../../../framework/old-project.ts';
import { deployed, onMesh } from '../../framework/agent-scenario.ts';
import { onlyReplica } from '../../storage/volumes/scenario.ts';
import { CRASHES, type OldProject, reboot, runOldProject, three } from './scenario.ts';

const undo = { kind: 'adoption.undo', stack: 'shop' } as const;
const finish = { kind: 'adoption.finish', stack: 'shop' } as const;
const { signal } = new AbortController();

const scenario = (play: (project: OldProject, mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh(three, async (mesh) => play(await runOldProject(mesh, mesh.host(2)), mesh));

describe('an adoption', () => {
  it(
    'runs the stack on the old volume, also after a reboot, and reports the downtime',
    scenario(async (project, mesh) => {
      await project.adopt();
      await project.expectAdopted();
      expect(project.adoption()).toMatchObject({ containers: ['shop-db-1'], downtimeMs: expect.any(Number) });
      await reboot(mesh, project.host);
      await project.expectAdopted();
    }),
  );

  it(
    'waits for each published port that was open, counts that as downtime, and is undone if one stays closed',
    scenario(async (project, mesh) => {
      const listen = (...ports: number[]) => Object.assign(mesh.prober, { listening: { ports, loopbackPorts: [] } });
      const begin = async () => {
        listen(5432, 9187, 41_234);
        const id = await project.begin('ports: ["5432:5432", "9187:9187", "7000:7000"]');
        await mesh.until('the stop', () => !project.writers().includes(project.container.name));
        listen(9187);
        return id;
      };
      const { problem } = await mesh.finished(1, await begin());
      expect(problem?.detail).toContain('had port 5432 open, but the new one did not open it within 20s');
      await project.expectGivenBack();
      const id = await begin();
      await mesh.advance(15_000);
      listen(5432, 9187);
      expect((await mesh.finished(1, id)).state).toBe('succeeded');
      expect(project.adoption()?.downtimeMs).toBeGreaterThanOrEqual(15_000);
    }),
  );

  it(
    'does not wait for the interval of a health check, and still needs it to pass',
    scenario(async (project, mesh) => {
      const checkOf = (command: string) => `healthcheck: { test: [CMD, "${command}"], interval: 15s }`;
      expect((await mesh.finished(1, await project.begin(checkOf('false')))).state).toBe('failed');
      await project.expectGivenBack();
      await project.adopt(checkOf('true'));
      expect(project.adoption()?.downtimeMs).toBeLessThan(5_000);
    }),
  );

  it(
    'starts the old container again, with its restart policy, if the stack does not become healthy',
    scenario(async (project, mesh) => {
      expect((await mesh.finished(1, await project.begin(CRASHES))).state).toBe('failed');
      await project.expectGivenBack();
      await reboot(mesh, project.host);
      await project.expectGivenBack();
      await project.adopt();
      await project.expectAdopted();
    }),
  );

  it(
    'changes nothing if the container was replaced after the plan',
    scenario(async (project, mesh) => {
      const command = await project.commandOf();
      await mesh.settle(project.host.engine.removeKeepingVolumes(project.container.id, signal));
      await mesh.settle(runOldContainer(project.host.engine, 'shop'));
      await expect(deployed(mesh, 1, command)).rejects.toThrow('has been removed or replaced');
      await project.expectGivenBack();
    }),
  );

  it(
    'is refused for a project that is adopted, and for anyone but a mesh admin',
    scenario(async (project, mesh) => {
      const actor = { id: 'ann', role: 'member' as const };
      await expect(mesh.run(1, await project.commandOf(), { actor })).rejects.toMatchObject({
        code: expect.stringMatching(/forbidden|not-found/),
      });
      await project.adopt();
      await expect(project.commandOf()).rejects.toThrow('was adopted as stack "shop"');
      await expect(mesh.run(1, undo, { actor })).rejects.toMatchObject({
        code: expect.stringMatching(/forbidden|not-found/),
      });
    }),
  );
});

describe('an adopted stack', () => {
  it.each([
    ['is started', ({ host, container }: OldProject) => host.engine.start(container.id, signal)],
    ['is created under a new name', ({ host }: OldProject) => runOldContainer(host.engine, 'shop', 'db-2f3a')],
  ])('kills and reports an old container that %s', (_, start) =>
    scenario(async (project, mesh) => {
      await project.adopt();
      const before = project.writers();
      await mesh.settle<unknown>(start(project));
      await mesh.until('the kill', () => project.writers().length === 1, 2_000);
      expect(project.writers()).toEqual(before);
      const isReported = () =>
        mesh
          .host(1)
          .platform.problems.find()
          .some(({ kind }) => kind === 'adoption.old-container');
      await mesh.until('the problem', isReported);
      await deployed(mesh, 1, finish);
      await mesh.until('the end of the problem', () => !isReported(), 120_000);
      expect(project.host.engine.containers.map(({ name }) => name)).toEqual(before);
    })(),
  );

  it(
    'can be removed only after its old containers',
    scenario(async (project, mesh) => {
      await project.adopt();
      const remove = { kind: 'stack.delete', stack: 'shop', others: 'remove', volumes: true } as const;
      await expect(mesh.run(1, remove)).rejects.toThrow('has old containers');
      await deployed(mesh, 1, finish);
      await deployed(mesh, 1, remove);
      await mesh.until('the removal', () => project.host.engine.volumes.size === 0);
    }),
  );

  it(
    'can move its data, and then refuses an undo',
    scenario(async (project, mesh) => {
      await project.adopt();
      await deployed(mesh, 1, { kind: 'volume.move', stack: 'shop', volume: 'data', toHostId: mesh.host(3).id });
      expect(onlyReplica(mesh)).toMatchObject({ host: { name: 'h3' }, files: new Map([['row', 'saved']]) });
      await expect(mesh.run(1, undo)).rejects.toThrow('would start on outdated data');
    }),
  );

  it(
    'keeps running if an undo finds that the old containers are gone',
    scenario(async (project, mesh) => {
      await project.adopt();
      await mesh.settle(project.host.engine.removeKeepingVolumes(project.container.id, signal));
      await expect(deployed(mesh, 1, undo)).rejects.toThrow('has been removed or replaced');
      await project.expectAdopted();
    }),
  );
});
