import { createApi } from '../../agent/daemon/api.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import { pullBuiltImages } from '../sim/stacks/deploys/git-scenario.ts';
import { MemoryMesh, type MemoryMeshOptions } from './memory-mesh.ts';
import { createMeshRobot } from './mesh-robot.ts';

const TICK_MS = 20;

/** Serves the API of one simulated agent on loopback, for a real client. Its clock runs by itself, and its builds can be deployed. */
export async function serveMesh({
  localImages = [],
  hosts = 1,
  hasPublicAddresses = false,
  ...options
}: Pick<Parameters<typeof createApi>[0], 'console'> &
  Partial<Pick<MemoryMeshOptions, 'localImages' | 'hosts' | 'hasPublicAddresses'>> = {}) {
  await using cleanup = new AsyncDisposableStack();
  const registry: string[] = [];
  const mesh = await MemoryMesh.start({ hosts, registry, localImages, hasPublicAddresses, memoryBytes: 2 ** 34 });
  cleanup.defer(() => mesh.stop());
  pullBuiltImages(mesh, registry);
  const tokenOf = (role: 'admin' | 'guest') => createMeshRobot(mesh, `test-${role}`, role);
  const tokens = { admin: await tokenOf('admin'), guest: await tokenOf('guest') };
  const ticks = setInterval(() => void mesh.clock.advance(TICK_MS), TICK_MS);
  cleanup.defer(() => clearInterval(ticks));
  const { platform } = mesh.host(1);
  const api = await createApi({ platform, log: silentLog, ...options });
  cleanup.defer(() => api.close());
  const url = await api.listen({ port: 0, host: '127.0.0.1' });
  const started = cleanup.move();
  return {
    mesh,
    url,
    tokens,
    /** Returns the spec that an app runs. */
    specOf(stack: string, app: string) {
      const number = platform.app(stack, app)?.item.deployments[0]?.version;
      return platform.versions(stack, app).find((version) => version.number === number)?.spec;
    },
    /** Does what a poll does when it finds this commit. */
    announce: (stack: string, commit: string) =>
      mesh.begin(1, { kind: 'git-stack.push', stack, trigger: 'poll', ref: 'refs/heads/main', commit }),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
export type ServedMesh = Awaited<ReturnType<typeof serveMesh>>;
