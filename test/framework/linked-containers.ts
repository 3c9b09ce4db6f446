import { NameResolver } from '../../agent/traffic/network/core/name-resolver.ts';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import { answerRoutine } from './database-execs.ts';
import type { MemoryMesh } from './memory-mesh.ts';
// It is loaded on demand, which would take real time while the virtual clock runs.
import '../../agent/stacks/deploys/source/load-request.ts';

export const databaseImages = ['postgres:17', 'postgres:18', 'redis:8'];

/** Makes the fake engines run databases, and reports what containers get and reach. Apps are named `stack/app`. */
export function watchContainers(mesh: MemoryMesh) {
  const created: { app: string; env: Readonly<Record<string, string>>; areDatabasesReady: boolean }[] = [];
  const nameOf = (labels: Readonly<Record<string, string>>) => `${labels[labelKeys.stack]}/${labels[labelKeys.app]}`;
  const settings = { isDatabaseBroken: false };
  for (const { engine } of mesh.hosts) {
    const exec = engine.exec.bind(engine);
    engine.exec = async (id, request, signal) => answerRoutine(request) ?? exec(id, request, signal);
    const create = engine.create.bind(engine);
    engine.create = (request, signal) => {
      const databases = mesh.running[0]?.platform.databases.list(request.labels[labelKeys.stack]) ?? [];
      created.push({
        app: nameOf(request.labels),
        env: request.env,
        areDatabasesReady: databases.every(
          ({ status, containerId }) => status === 'active' && containerId !== undefined,
        ),
      });
      if (!(request.env.POSTGRES_USER ?? request.env.REDISCLI_AUTH)) return create(request, signal);
      const health = { command: ['true'], intervalMs: 1_000, timeoutMs: 500, retries: 3, startPeriodMs: 0 };
      return create({ ...request, health, command: settings.isDatabaseBroken ? ['sh', '-c', 'exit 1'] : [] }, signal);
    };
  }
  const runningOn = (host: MemoryMesh['hosts'][number], app: string) =>
    host.engine.containers.filter(({ labels, state }) => state === 'running' && nameOf(labels) === app);
  return {
    settings,
    created,
    /** Returns the environment of an app's latest container. */
    envOf: (app: string) => created.findLast((each) => each.app === app)?.env ?? {},
    running: (app: string) =>
      mesh.hosts.flatMap((host) => runningOn(host, app).map(({ engineId }) => `${host.name} ${engineId}`)),
    /** Checks whether the rules of all hosts let one app connect to another, and whether its name resolves. They must agree. */
    canReach(from: string, to: string): boolean {
      const verdicts = mesh.running.flatMap(({ dataplane: { state }, id }) => {
        const [client, server] = [from, to].map((name) =>
          state?.containers.find(({ stack, app, phase }) => !phase && `${stack}/${app}` === name),
        );
        if (!state || !client || !server) throw new Error(`${from} or ${to} is not running`);
        const isAllowed = client.networks.some((network) => server.networks.includes(network));
        if (client.hostId !== id) return isAllowed;
        return [
          isAllowed,
          new NameResolver(state).resolve(client.address, `${server.app}.${server.stack}.internal`).kind === 'found',
        ];
      });
      if (new Set(verdicts).size !== 1)
        throw new Error(`the hosts disagree on whether ${from} reaches ${to}: ${verdicts}`);
      return verdicts[0] === true;
    },
  };
}
