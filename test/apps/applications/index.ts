import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import type { Application } from '../application.ts';
import { GROUPS } from '../groups.ts';
import { bind } from './bind.ts';
import { etcd, etcdReplicas } from './etcd.ts';
import { gitea } from './gitea.ts';
import { minio } from './minio.ts';
import { mosquitto } from './mosquitto.ts';
import { nats } from './nats.ts';
import { patroni } from './patroni.ts';
import { postgres } from './postgres.ts';
import { prefect } from './prefect.ts';
import { prometheus } from './prometheus.ts';
import { rabbitmq } from './rabbitmq.ts';
import { sentinel } from './sentinel.ts';
import { wordpress } from './wordpress.ts';
import { zookeeper } from './zookeeper.ts';

/** The slowest come first, because only a few are deployed at a time. */
const APPLICATIONS = [
  prefect,
  patroni,
  zookeeper,
  nats,
  etcdReplicas,
  sentinel,
  postgres,
  gitea,
  wordpress,
  rabbitmq,
  prometheus,
  etcd,
  minio,
  mosquitto,
  bind,
];

/** Selects applications by a comma-separated list of names, or `all`. Those whose images cannot be built here are `leftOut`. */
export function selectApplications(list: string): { selected: Application[]; leftOut: Application[] } {
  const known = APPLICATIONS.map(({ name }) => name);
  assert.deepEqual(Object.values(GROUPS).flat().sort(), known.toSorted(), 'each application needs a group');
  const names = list === 'all' ? known : list.split(',');
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`Unknown application '${unknown}'. Choose from: ${known.sort().join(', ')}`);
  const hasMicromamba = spawnSync('micromamba', ['--version']).status === 0;
  const { selected = [], leftOut = [] } = Object.groupBy(
    APPLICATIONS.filter(({ name }) => names.includes(name)),
    ({ needsMicromamba }) => (needsMicromamba && !hasMicromamba ? 'leftOut' : 'selected'),
  );
  if (selected.length === 0) throw new Error(`Install micromamba to build the images of ${list}`);
  return { selected, leftOut };
}
