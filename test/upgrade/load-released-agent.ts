import { mkdtempDisposable, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ShoalError } from '../../protocol/errors.ts';
import type { AgentBuild } from '../framework/memory-mesh.ts';
import { checkOutReleased, RELEASED } from './releases.ts';

/** In the ports of 0.2.0, each of these fields is called `memoryBytes`. */
function withOldName(value: unknown): unknown {
  if (value instanceof Promise) return value.then(withOldName);
  if (Array.isArray(value)) return value.map(withOldName);
  const { memoryLimitBytes, memoryCapacityBytes, memoryUsedBytes } = Object(value);
  const memoryBytes = memoryLimitBytes ?? memoryCapacityBytes ?? memoryUsedBytes;
  return memoryBytes === undefined ? value : { ...Object(value), memoryBytes };
}

const adapt = (port: object) =>
  new Proxy(port, {
    get(_, name) {
      const member = Reflect.get(port, name);
      if (typeof member !== 'function') return member;
      return (...args: { memoryBytes?: number }[]) => {
        const renamed = args.map((arg) =>
          arg?.memoryBytes === undefined ? arg : { ...arg, memoryLimitBytes: arg.memoryBytes },
        );
        return withOldName(member.apply(port, renamed));
      };
    },
  });

/** Loads the agent of the last release from the git history, to run on the fakes and with the libraries of this checkout. */
export async function loadReleasedAgent(cleanup: AsyncDisposableStack): Promise<AgentBuild> {
  const { path } = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'shoal-released-')));
  await checkOutReleased(path);
  await symlink(resolve(import.meta.dirname, '../../node_modules'), join(path, 'node_modules'));
  const load = (file: string) => import(join(path, file));
  const { assemble } = await load('agent/daemon/assemble.ts');
  const { retentionRules } = await load('agent/daemon/modules.ts');
  const { loadMesh } = await load('agent/foundation/mesh/mesh-disk.ts');
  // Both builds load these on first use. That takes real time, during which the virtual clock would run on.
  for (const root of [path, '../..'])
    for (const name of ['load-project', 'map-project', 'memory-files'])
      await import(`${root}/protocol/compose/${name}.ts`);

  // The fakes pass errors on as objects, so each build must recognize those of the other.
  const classes = [ShoalError, (await load('protocol/errors.ts')).ShoalError];
  for (const each of classes) {
    Object.defineProperty(each, Symbol.hasInstance, {
      configurable: true,
      value(this: typeof ShoalError, error: object) {
        const accepted = this === each ? classes : [this];
        return accepted.some(({ prototype }) => Object.prototype.isPrototypeOf.call(prototype, error));
      },
    });
    cleanup.defer(() => void Reflect.deleteProperty(each, Symbol.hasInstance));
  }

  return async (adapters) =>
    assemble({
      ...adapters,
      agentVersion: RELEASED.version,
      capacity: withOldName(adapters.capacity),
      engine: adapt(adapters.engine),
      machine: adapt(adapters.machine),
      async postWebhook(url: string, body: string) {
        const response = await adapters.postWebhook({ url, body });
        return 'reason' in response ? 'REQUEST_FAILED' : undefined;
      },
      meter: adapt(adapters.meter),
      disk: await loadMesh(adapters.store, adapters.clock, adapters.log, retentionRules),
    });
}
