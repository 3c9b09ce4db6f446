import assert from 'node:assert';
import { REPOSITORY } from '../../../mixed/test-app.ts';
import { backUp, takeScheduledBackups } from './backups.ts';
import { FIRST_ROW, type Ledger } from './ledger.ts';
import { type Side, sidesOf, spareHostsOf } from './placement.ts';
import type { Run } from './runs.ts';
import { sendRow } from './servers.ts';
import { changeSpec, composeRequestOf, databaseRequestOf, onDatabase, onStack, volumeOf } from './stack.ts';
import { type Need, steps, TTL_MS } from './steps.ts';
import { APP, poll, STACK, type User } from './user.ts';

const DEADLINE_MS = 60_000;
/** Time for the last records to reach all hosts. */
const SPREAD_MS = 1_000;

/** Builds the stack that both steps of a run need, on a whole mesh. Returns the name that its volume had at first. */
export async function setUp(run: Run, users: readonly User[], ledger: Ledger): Promise<string> {
  const [user] = users;
  assert(user !== undefined);
  const { world } = user;
  const { subject } = run;
  const { first, second } = sidesOf(run);
  const hosts = [...first.hosts, ...second.hosts];
  const dataHost = first.dataHost ?? second.dataHost ?? '';
  const sideThatNeeds = (need: Need) => [first, second].find(({ name }) => steps[run[name]].needs?.includes(need));
  /** Lists the hosts without the data, those of one side first. */
  const spareHosts = (side: Side) => [...new Set([side, first, second].flatMap(spareHostsOf))];

  let cordoned: readonly string[] = [];
  const placeOn = async (...open: readonly string[]) => {
    for (const host of hosts.filter((each) => cordoned.includes(each) === open.includes(each)))
      assert(await user.get('changeHost', { params: { host }, body: { cordoned: !open.includes(host) } }));
    cordoned = hosts.filter((host) => !open.includes(host));
    const isKnownTo = async (member: User) =>
      (await member.list('listHosts', {})).every((host) => host.cordoned === cordoned.includes(host.name));
    for (const member of users) assert(await poll(world, DEADLINE_MS, () => isKnownTo(member)));
  };

  const writeRow = async (id: string) => {
    assert(await sendRow(user, APP, id, DEADLINE_MS), `no app has acknowledged ${id}`);
    ledger.acknowledge({ app: APP, id, side: undefined });
  };

  for (const {
    members: [member = ''],
  } of [first, second])
    assert(await world.pushImage(member, world.adminToken, REPOSITORY, '1'));
  if (sideThatNeeds('no stack')) {
    await world.sleep(2 * SPREAD_MS);
    return '';
  }

  const oldCopySide = sideThatNeeds('old copy');
  // A new database cannot ask for a worker, so it moves there.
  const isMoved = oldCopySide !== undefined || (subject === 'database' && run.dataHost === 'worker');
  await placeOn(isMoved ? (spareHosts(oldCopySide ?? first)[0] ?? '') : dataHost);
  const ttlMs = sideThatNeeds('time to live') && TTL_MS;
  if (subject === 'app' || ttlMs)
    await user.require('deployStack', { params: onStack, body: { ...composeRequestOf(subject, 'first'), ttlMs } });
  if (subject === 'database') await user.require('createDatabase', { params: onStack, body: databaseRequestOf('17') });
  await writeRow(FIRST_ROW);
  const firstVolume = await volumeOf(user, subject);

  if (subject === 'database' && run.dataHost === 'worker')
    assert.equal(await changeSpec(user, { allowWorkers: true }), 'done');
  if (isMoved) {
    await placeOn(dataHost);
    await user.require('moveVolume', { params: { stack: STACK, volume: firstVolume }, body: { to: dataHost } });
  }
  if (sideThatNeeds('upgrade')) await user.require('upgradeDatabase', { params: onDatabase, body: { version: '18' } });

  const haSide = sideThatNeeds('high availability');
  if (haSide) {
    await placeOn(dataHost, ...spareHosts(haSide).slice(0, 2));
    await user.require('convertDatabase', { params: onDatabase, body: { ha: true } });
  }
  const standbySide = sideThatNeeds('standby');
  if (standbySide) {
    await placeOn(dataHost, ...standbySide.members);
    const params = { stack: STACK, volume: await volumeOf(user, subject) };
    await user.require('updateVolume', { params, body: { standbyIntervalMs: 10_000 } });
    const hasStandby = async () => (await user.get('getVolume', { params }))?.standby?.state === 'current';
    assert(await poll(world, DEADLINE_MS, hasStandby), 'the volume has no standby');
  }
  await placeOn(...hosts);
  const volume = await user.get('getVolume', { params: { stack: STACK, volume: await volumeOf(user, subject) } });
  assert.equal(volume?.hostName, dataHost, 'the data is on the wrong host');

  if (sideThatNeeds('backup')) {
    // Both sides can reach a target, but the copies of a backup in the mesh may all be on one side.
    await user.require('putBackupTarget', { params: { name: 'main' }, body: world.backupTarget });
    await world.sleep(SPREAD_MS);
    await user.require('createBackup', { body: { stack: STACK, places: ['main'] } });
  }
  if (sideThatNeeds('scheduled backups')) await takeScheduledBackups(user);
  if (sideThatNeeds('backup in the mesh')) assert.equal(await backUp(user, subject, ledger), 'done');
  if (sideThatNeeds('second version')) {
    const request = { params: onStack, body: composeRequestOf(subject, 'second') };
    if (subject === 'app') await user.require('deployStack', request);
    else assert.equal(await changeSpec(user, { labels: { release: 'second' } }), 'done');
  }
  await writeRow('before-the-cut');
  if (sideThatNeeds('bin')) await user.require('deleteStack', { params: onStack, query: { volumes: true } });
  if (ttlMs || sideThatNeeds('bin')) ledger.allowed = { stop: 'stack', deletion: 'stack' };
  await world.sleep(SPREAD_MS);
  return firstVolume;
}
