import type { EngineContainer } from '../../../agent/foundation/docker/engine.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { oldVolumeOf, runOldContainer } from '../../framework/old-project.ts';
import type { OldProjects } from '../world.ts';

export const projectOf = ({ labels }: EngineContainer): string | undefined => labels['com.docker.compose.project'];

/** Runs containers without Shoal on the fake engines of a mesh. */
export function oldProjectsOn({ hosts }: MemoryMesh): OldProjects {
  const all = () =>
    hosts.flatMap((host) =>
      host.engine.containers.flatMap((container) => {
        const project = projectOf(container);
        return project === undefined ? [] : { host, container, project, volume: oldVolumeOf(project) };
      }),
    );
  return {
    async run(name, project) {
      const { engine } = hosts.find((host) => host.name === name) ?? {};
      const container = engine && (await runOldContainer(engine, project).catch(() => undefined));
      return container && { ...container, volume: oldVolumeOf(project) };
    },
    list: () =>
      all().map(({ host, container, ...rest }) => ({
        ...rest,
        host: host.name,
        isRunning: container.state === 'running',
      })),
    async removeAll() {
      const { signal } = new AbortController();
      for (const { host, container, volume } of all()) {
        // The engine of a lost host is down.
        await host.engine.remove(container.engineId, signal).catch(() => {});
        host.engine.volumes.delete(volume);
      }
    },
  };
}
