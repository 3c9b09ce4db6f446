import type { FakeEngine } from '../../agent/foundation/docker/engine-fake.ts';
import type { OldContainer } from '../../protocol/schemas/fleet/adoption.ts';

/** Returns the Docker volume that the container of an old project mounts at /data. */
export const oldVolumeOf = (project: string): string => `${project}_data`;

/** Runs the service `db` of a Compose project on a fake engine, outside Shoal. Docker restarts it after a reboot. */
export async function runOldContainer(
  engine: FakeEngine,
  project: string,
  name = `${project}-db-1`,
): Promise<OldContainer> {
  const { signal } = new AbortController();
  const image = 'old:1';
  await engine.importImage(image, new Uint8Array(), signal);
  const id = await engine.create(
    {
      name,
      image,
      env: {},
      labels: { 'com.docker.compose.project': project, 'com.docker.compose.config-hash': 'hash' },
      memoryLimitBytes: 16 * 1024 ** 2,
      cpuMilli: 0,
      ports: [],
      files: [],
      volumes: [{ name: oldVolumeOf(project), target: '/data', readOnly: false }],
      stopGraceMs: 1_000,
      logMaxBytes: 1024 ** 2,
    },
    signal,
  );
  await engine.setRestartPolicy(id, 'always', signal);
  await engine.start(id, signal);
  return { id, name, app: 'db', isRunning: true, restartPolicy: 'always', stopGraceMs: 1_000, ports: [] };
}
