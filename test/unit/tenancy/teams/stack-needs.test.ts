import { expect, it } from 'vitest';
import { ownerRecords } from '../../../../agent/foundation/access/records.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { mayRunOn } from '../../../../agent/foundation/hosts/core/worker-rules.ts';
import { memberRecords } from '../../../../agent/foundation/hosts/records.ts';
import { mayHold } from '../../../../agent/storage/volumes/core/worker-volumes.ts';
import { needsOfDocument } from '../../../../agent/tenancy/teams/core/stack-needs.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { StackApp, StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { hostB } from '../../../framework/model-world.ts';

const empty: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };
const viewOf = (records: Record<string, object>) =>
  overlay(
    empty,
    Object.entries(records).map(([key, value]) => ({ key, value })),
  );
const view = viewOf({
  [ownerRecords.key('stack', 'red')]: { team: 'red' },
  [ownerRecords.key('domain', 'red.test')]: { name: 'red.test', team: 'red' },
  [ownerRecords.key('namespace', 'vault')]: { team: 'bank' },
  'upstreams/ghcr.io': { username: 'bot' },
});
const needsOf = (spec: object, app: object = {}, stack = 'red') =>
  needsOfDocument(
    view,
    stack,
    { apps: [{ name: 'web', spec: { image: 'docker.io/library/nginx', ...spec }, images: {}, ...app }] },
    { id: 'root', role: 'admin' },
  );
const at = { file: 'compose.yaml', line: 1, key: '' };

it.each([
  [{ capAdd: ['CHOWN'], privileged: false, binds: ['/etc/localtime:/etc/localtime:ro'], image: 'red/web' }, []],
  [{ capAdd: ['CHOWN', 'SYS_ADMIN'], networkMode: 'host' }, ['capAdd=SYS_ADMIN', 'networkMode=host']],
  [{ sidecars: [{ name: 'spy', image: 'vault/core', binds: ['/:/host'] }] }, ['binds=/:/host', 'image=vault/core']],
  [
    { image: 'ghcr.io/corp/private', env: { NVIDIA_VISIBLE_DEVICES: 'all' } },
    ['gpus=all', 'image=ghcr.io/corp/private'],
  ],
  [{ networks: [{ name: 'bank' }, { name: 'red--back' }], ports: [{ host: 7420 }] }, ['network=bank', 'port=7420']],
  [{ addedLater: { mode: 'host' } }, ['addedLater={"mode":"host"}']],
])('lists the needs of %j', (spec, needs) => expect(needsOf(spec)).toEqual(needs));

it('names the options of a volume plugin without credentials, and the LAN of a macvlan network', () => {
  const options = { remote: '/etc', 'sftp-pass': 'hunter', url: 'https://bob:hunter@nas' };
  const macvlan = { parent: 'eth0', subnet: '10.0.0.0/24', range: '10.0.0.16/28' };
  const document = {
    apps: [],
    volumes: [{ name: 'data', plugin: { driver: 'rclone', options }, at }],
    networks: [{ name: 'red-lan', macvlan, at }],
  };
  expect(needsOfDocument(view, 'red', document, { id: 'root', role: 'admin' })).toEqual([
    'driver-options=data (rclone remote=/etc)',
    'driver-options=data (rclone sftp-pass=(hidden))',
    'driver-options=data (rclone url=https://bob:(hidden)@nas)',
    'macvlan=red-lan (10.0.0.16/28 on eth0)',
  ]);
});

it('counts a domain unless it has the owner of the stack', () => {
  const routes = ['www.red.test', 'free.test'].map((host) => ({ host, targetPort: 80, at }));
  expect(needsOf({}, { routes })).toEqual(['domain=free.test']);
  expect(needsOf({}, { routes }, 'other')).toEqual(['domain=www.red.test']);
});

it('has considered every field. Decide whether a new one reaches outside its stack: in needs.ts for a spec, and in stack-needs.ts for a document', () => {
  const fieldsOf = ({ properties }: { readonly properties: object }) => Object.keys(properties).join(' ');
  const structured = /^(image|initContainers|sidecars|affinity|networks|volumes|ports)$/;
  const needs = Object.keys(VersionSpec.properties).filter(
    (field) => !structured.test(field) && needsOf({ [field]: ['1'] }).includes(`${field}=1`),
  );
  expect(needs.join(' ')).toBe('binds memorySwap sysctls capAdd securityOpt devices gpus runtime privileged pid');
  const { networks, volumes } = StackDocument.properties;
  expect([StackDocument, StackApp, networks.items, volumes.items].map(fieldsOf)).toMatchInlineSnapshot(`
    [
      "apps inactive networks volumes secrets updates",
      "name spec cluster mode replicas autoscale alerts sleepAfterMs canary traffic schedule timeZone rollout metrics pull dependsOn releaseCommand ports routes localMounts dataPaths at origins",
      "name description internal macvlan external at",
      "name external nfs plugin standbyIntervalMs autoFailover failoverDelayMs source seed at",
    ]
  `);
});

it("gives no worker the containers or volumes of a preview that has its parent's data", () => {
  const allowed = (stack: object) => {
    const records = viewOf({ [memberRecords.key(hostB)]: { worker: {} }, [stackRecords.key('pr')]: stack });
    return [
      mayRunOn(records, hostB, { stack: 'pr', cluster: 'default', allowWorkers: true }),
      mayHold(records, hostB, 'pr', 'data', true),
    ];
  };
  expect([{ preview: {} }, { fork: {} }].flatMap(allowed)).not.toContain(false);
  expect(allowed({ preview: {}, fork: {} })).toEqual([false, false]);
});
