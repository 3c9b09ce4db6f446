// A mesh that uses most features. The stacks `shop`, `blog` and `old` of team red get the unreadable records. The stack `other` of team
// blue depends on none of them.

import assert from 'node:assert';
import { stringify } from 'yaml';
import type { SimulatedWorld } from '../../../../mixed/simulated/simulated-world.ts';
import { DOMAIN, MiB, REPOSITORY } from '../../../../mixed/test-app.ts';
import { PASSWORD } from '../../../../mixed/users.ts';
import { poll } from '../../../storage/partitions/user.ts';
import { Caller } from './caller.ts';

export const LAYOUT = { seed: 1, hosts: 3, workers: 1, zones: 1, stacks: 1, latencyMs: 1, features: [] };
export const PROTECTED_NAME = 'shop.example.com';
const PUBLIC_KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';
const DEADLINE_MS = 120_000;
/** The test ends long before this is due. */
const YEARLY = '0 3 1 12 *';
const shop = { stack: 'shop' };

export interface Company {
  readonly world: SimulatedWorld;
  readonly admin: Caller;
  /** The admin of team blue. */
  readonly cat: Caller;
  /** A user who was removed. */
  readonly dan: Caller;
}

const service = (settings: object = {}, own: object = {}) => ({
  image: `${REPOSITORY}:1`,
  mem_limit: '16m',
  restart: 'always',
  stop_grace_period: '1s',
  deploy: { update_config: { monitor: '500ms' } },
  ...settings,
  'x-shoal': own,
});

const filesOf = (compose: object) => ({ 'compose.yaml': stringify(compose, { aliasDuplicateObjects: false }) });

/** Returns the request that deploys a release of the stack `other`. */
export const otherStack = (release: string) => ({
  params: { stack: 'other' },
  body: {
    compose: {
      files: filesOf({
        services: {
          web: service({ environment: { RELEASE: release } }, { routes: ['other.example.org:80'] }),
          store: service({ volumes: ['data:/data'] }),
        },
        volumes: { data: {} },
      }),
    },
  },
});

const SHOP = {
  services: {
    web: service(
      { secrets: ['key'], configs: ['site'], networks: ['default', 'lan'] },
      {
        routes: [
          `${PROTECTED_NAME}:80`,
          { route: `${PROTECTED_NAME}/admin:80`, policies: [{ allow: ['192.0.2.1/32'] }] },
        ],
      },
    ),
    store: service({ volumes: ['data:/data'] }, { routes: ['store.example.com:80'] }),
    report: service({ restart: 'no', command: ['true'] }, { schedule: YEARLY }),
  },
  volumes: { data: { 'x-shoal': { standby: '1h' } } },
  secrets: { key: { external: true } },
  configs: { site: { content: 'listen 80' } },
  networks: { lan: { external: true } },
};

async function addUser(admin: Caller, user: string, team: string): Promise<Caller> {
  const { secret } = await admin.get('createInvitation', { body: { user, team, teamRole: 'admin' } });
  const { token } = await admin.get('acceptInvitation', { body: { secret, user, password: PASSWORD } });
  await admin.world.sleep(500);
  return new Caller(admin.world, token);
}

async function addPeople(admin: Caller) {
  for (const team of ['red', 'blue']) await admin.run('putTeam', { params: { team }, body: {} });
  const ann = await addUser(admin, 'ann', 'red');
  const cat = await addUser(admin, 'cat', 'blue');
  const dan = await addUser(admin, 'dan', 'red');
  await ann.run('addSshKey', { body: { publicKey: PUBLIC_KEY } });
  await admin.run('deleteUser', { params: { user: 'dan' } });
  await admin.run('createInvitation', { body: { user: 'eve', role: 'member' } });
  await admin.run('putQuota', { params: { team: 'red' }, body: { containers: 50 } });
  await admin.run('setGrant', { params: { team: 'red', cluster: 'default' }, body: { privileges: ['host-access'] } });
  for (const [team, name] of [
    ['red', 'example.com'],
    ['blue', 'example.org'],
  ] as const)
    await admin.run('setOwner', { params: { kind: 'domain', name }, body: { team } });
  return { ann, cat, dan };
}

async function configureMesh(admin: Caller): Promise<void> {
  const { world } = admin;
  await admin.run('putIngress', { body: { domain: DOMAIN } });
  await admin.run('putNamespace', { params: { namespace: 'base' }, body: { isPublic: true } });
  assert(await world.pushImage('h1', world.adminToken, REPOSITORY, '1'));
  assert(await world.pushImage('h1', world.adminToken, 'shop/tool', '1', { name: 'tool' }));
  await admin.run('putBackupTarget', { params: { name: 'main' }, body: world.backupTarget });
  // Backups that come and go by a schedule would hide one that is deleted wrongly.
  await admin.run('putDefaultBackups', { body: { isEnabled: false } });
  await admin.run('putCluster', {
    params: { cluster: 'edge' },
    body: { selector: [{ label: 'edge', op: '==', values: ['1'] }] },
  });
  await admin.run('changeHost', { params: { host: 'h2' }, body: { labels: { rack: 'b' } } });
  await admin.run('createToken', { body: { expiresInMs: 7 * 86_400_000, maxUses: 1 } });
  await admin.run('putNotificationChannel', {
    params: { name: 'ops' },
    body: { format: 'json', url: 'https://hooks.test/a' },
  });
}

async function addShop(admin: Caller, ann: Caller): Promise<void> {
  const { world } = admin;
  await ann.run('createNetwork', { body: { name: 'lan' } });
  await ann.run('setSecret', { params: { ...shop, secret: 'key' }, body: { value: 'open sesame' } });
  await ann.run('deployStack', { params: shop, body: { compose: { files: filesOf(SHOP) } } });
  await ann.run('createDatabase', {
    params: shop,
    body: { name: 'pg', engine: 'postgres', version: '17', memoryBytes: 256 * MiB },
  });
  await ann.run('linkDatabase', { params: { ...shop, database: 'pg' }, body: { ...shop, app: 'web' } });
  await admin.run('setEgress', { params: { type: 'team', name: 'red' }, body: { allowList: ['192.0.2.0/24'] } });
  await ann.run('startRun', { params: { ...shop, app: 'report' }, body: {} });
  const spec = { image: `${REPOSITORY}:1`, memoryBytes: 16 * MiB, allowWorkers: true as const };
  for (const host of ['h1', 'h2']) await admin.run('changeHost', { params: { host }, body: { cordoned: true } });
  await world.sleep(500);
  await admin.run('deploy', { params: { ...shop, app: 'agent' }, body: { spec, replicas: 1 } });
  for (const host of ['h1', 'h2']) await admin.run('changeHost', { params: { host }, body: { cordoned: false } });
  const write = (app: string, domain?: string) => () =>
    world.write('h1', { ...shop, app, ...(domain && { domain }) }, 'order');
  assert(await poll(world, DEADLINE_MS, write('store', 'store.example.com')));
  assert(await poll(world, DEADLINE_MS, write('pg')));
  const schedule = { expression: YEARLY };
  await admin.run('setBackupSchedule', { body: { ...shop, isEnabled: true, schedule, places: ['mesh', 'main'] } });
  await admin.run('createBackup', { body: { ...shop, places: ['mesh', 'main'] } });
}

/** A stack that follows git and has a preview, and one in the bin. */
async function addOtherStacksOfRed(ann: Caller): Promise<void> {
  const { world } = ann;
  const web = service(
    { image: undefined, build: '.' },
    { routes: [{ route: '80', policies: [{ allow: ['192.0.2.1/32'] }] }] },
  );
  const files = { ...filesOf({ services: { web } }), Dockerfile: `FROM ${REPOSITORY}:1\nCOPY a /a\n`, a: '1' };
  const params = { stack: 'blog' };
  world.commit('blog', files);
  await ann.run('connectStack', { params, body: { url: world.gitUrlOf('blog'), pollIntervalMs: 60_000 } });
  const runs = (stack: string) => async () =>
    (await world.containers()).some(({ labels }) => Object.values(labels).includes(stack));
  assert(await poll(world, DEADLINE_MS, runs('blog')));
  await ann.run('setWebhook', { params, body: { isEnabled: true } });
  const old = { services: { store: service({ volumes: ['data:/data'] }) }, volumes: { data: {} } };
  await ann.run('deployStack', { params: { stack: 'old' }, body: { compose: { files: filesOf(old) } } });
  await ann.run('deleteStack', { params: { stack: 'old' } });
}

export async function setUpCompany(world: SimulatedWorld): Promise<Company> {
  const admin = new Caller(world, world.adminToken);
  await configureMesh(admin);
  const { ann, cat, dan } = await addPeople(admin);
  await addShop(admin, ann);
  await addOtherStacksOfRed(ann);
  await cat.run('deployStack', otherStack('0'));
  await admin.run('createBackup', { body: { places: ['mesh'] } });
  // The standby catches up.
  await world.jump(2 * 3_600_000);
  await world.sleep(30_000);
  return { world, admin, cat, dan };
}
