import assert from 'node:assert/strict';
import type { Application } from '../application.ts';
import { eventually, type Project } from '../project.ts';

const CLIENT = [
  'java',
  '-XX:TieredStopAtLevel=1',
  '-cp',
  '/usr/share/java/zookeeper.jar',
  'org.apache.zookeeper.ZooKeeperMain',
];

const ask = (project: Project, ...command: string[]) =>
  project.exec('zoo', ...CLIENT, '-server', 'zoo1:2181,zoo2:2181,zoo3:2181', ...command);

/** Asks each member for its state, through its published port. */
const statesOf = (project: Project) =>
  Promise.all(
    [2181, 2182, 2183].map((port) =>
      project.client('socat', '-t5', 'EXEC:echo srvr!!STDOUT', `TCP:${project.address}:${port},shut-none`),
    ),
  );

export const zookeeper: Application = {
  name: 'zookeeper',
  dataServices: ['zoo1', 'zoo2', 'zoo3'],
  async probe(project) {
    const modes = (await statesOf(project)).map((state) => /^Mode: (\w+)/m.exec(state)?.[1]);
    assert.deepEqual(modes.sort(), ['follower', 'follower', 'leader']);
  },
  async store(project, word) {
    await eventually('a leader', () => ask(project, 'create', `/${word}`, `value-${word}`));
    return async () => {
      assert.match(await ask(project, 'get', `/${word}`), new RegExp(`^value-${word}$`, 'm'));
      // Each member answers from its own data.
      const counts = (await statesOf(project)).map((state) => /^Node count: (\d+)/m.exec(state)?.[1]);
      assert.deepEqual(counts, Array(3).fill(counts[0] ?? 'a number'));
    };
  },
};
