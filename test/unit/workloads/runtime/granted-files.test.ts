import { expect, it } from 'vitest';
import {
  parseMounts,
  problemOfChain,
  problemOfDevice,
  problemOfPlace,
  problemOfSandbox,
} from '../../../../agent/workloads/runtime/core/granted-files.ts';

const directory = { path: '/srv', type: 'd', uid: 0, mode: 0o755 };

it.each([
  [{}, { uid: 1000, mode: 0o777 }, undefined],
  [{ mode: 0o1777 }, {}, undefined],
  [{ mode: 0o1777 }, { uid: 1000 }, 'grants.is-replaceable'],
  [{ mode: 0o775 }, {}, 'grants.is-replaceable'],
  [{ uid: 1000 }, {}, 'grants.is-replaceable'],
  [{ type: 'l' }, {}, 'grants.is-link'],
  [{}, { type: 'l' }, 'grants.is-link'],
])('a parent %j with a granted entry %j gives %s', (parent, entry, code) => {
  expect(problemOfChain([parent, entry].map((file) => ({ ...directory, ...file })))?.code).toBe(code);
});

const mounts = parseMounts(String.raw`1 0 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
2 1 8:2 / /data rw - ext4 /dev/sda2 rw
3 1 8:2 /engine/root /docker rw - ext4 /dev/sda2 rw
4 3 8:2 /volumes /docker/volumes rw - ext4 /dev/sda2 rw
5 1 8:1 /etc/ssh /srv/my\040keys rw - ext4 /dev/sda1 rw
6 1 0:9 / /jail/proc rw shared:2 - proc proc rw
`);

it.each([
  ['/data/models', undefined],
  ['/data/etc', undefined],
  ['/docker/image', 'grants.overlaps'],
  ['/data/engine', 'grants.overlaps'],
  ['/data/volumes/db', 'grants.overlaps'],
  ['/srv/my keys', 'grants.overlaps'],
  ['/jail/proc/1', 'grants.overlaps'],
  ['/jail', 'grants.has-mount'],
])('the granted path %s gives %s', (path, code) => {
  expect(problemOfPlace(path, ['/etc', '/docker'], mounts)?.code).toBe(code);
});

it.each([
  ['/srv', undefined],
  ['/home', 'grants.is-hidden'],
  ['/tmp/a', 'grants.is-hidden'],
])("%s in the agent's sandbox gives %s", (path, code) => {
  const sandbox = parseMounts(`7 1 8:1 /srv /srv ro - ext4 /dev/sda1 rw
8 1 0:5 /systemd/inaccessible/dir /home ro - tmpfs tmpfs rw
9 1 8:1 /tmp/systemd-private-1/tmp /tmp rw - ext4 /dev/sda1 rw`);
  expect(problemOfSandbox([path], mounts, [...mounts, ...sandbox])?.code).toBe(code);
});

it.each([
  ['/dev/ttyUSB0', 'c', undefined],
  ['/dev/unusual', 'b', 'grants.protected-device'],
  ['/dev/mem', 'c', 'grants.protected-device'],
  ['/dev/dri', 'd', 'grants.not-a-device'],
])('a device that leads to %s of type %s gives %s', (path, type, code) => {
  expect(problemOfDevice({ ...directory, path, type })?.code).toBe(code);
});
