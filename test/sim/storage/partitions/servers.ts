import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { SimulatedWorld } from '../../../mixed/simulated/simulated-world.ts';
import { APP, poll, STACK, type User } from './user.ts';

/** The major version of PostgreSQL, by the path at which its official image keeps the data. */
const versionsByPath = new Map([
  ['/var/lib/postgresql/data', '17'],
  ['/var/lib/postgresql', '18'],
]);
/** The file in which PostgreSQL notes the version that has created the data. No other major version can read that data. */
export const VERSION_FILE = 'PG_VERSION';

/** Lists the running containers of the database from Docker, each with its data volume and the version that its mount is for. */
export async function serversOf(world: SimulatedWorld) {
  const volumes = await world.volumes();
  return (await world.containers())
    .filter(({ isRunning, labels }) => isRunning && labels[labelKeys.app] === APP)
    .map(({ host, image, mounts }) => {
      const [path = '', dockerName] = Object.entries(mounts).find(([target]) => versionsByPath.has(target)) ?? [];
      const files = volumes.find((volume) => volume.host === host && volume.name === dockerName)?.files;
      return { host, image, dockerName, files, version: versionsByPath.get(path) };
    });
}

/** Writes a row through the network of the user's host, and returns whether an app has acknowledged it in time. */
export async function sendRow({ world, host }: User, app: string, id: string, deadlineMs: number): Promise<boolean> {
  const answer = await poll(world, deadlineMs, () => world.write(host, { stack: STACK, app }, id));
  // The simulated server writes only rows.
  for (const { files, version } of await serversOf(world))
    if (version && files?.get('rows')?.includes(id) && !files.has(VERSION_FILE)) files.set(VERSION_FILE, version);
  return answer !== undefined;
}
