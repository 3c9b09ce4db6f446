/** @module-tag long */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ExecutableDriver } from '../../../../agent/fleet/machine-pools/executable-driver.ts';
import type { DriverAccess } from '../../../../agent/fleet/machine-pools/pool-driver.ts';

// Runs each shipped driver with the provider's real program. EC2 is moto. The other two APIs are stubs that record the requests.

const drivers = new ExecutableDriver({ directory: '/nonexistent', env: { PATH: process.env.PATH } });
const tags = { 'shoal-mesh': 'msh-1', 'shoal-pool': 'cloud' };
const USER_DATA = '#!/bin/sh\necho secret|sh\n';

function withPrograms(programs: readonly string[], title: string, test: () => Promise<void>): void {
  const missing = programs.find((program) => spawnSync('sh', ['-c', `command -v ${program}`]).status !== 0);
  if (missing === undefined) it(title, test);
  else it.todo(`${title} (${missing} is not installed)`);
}

type Respond = (route: string, url: URL, body: string) => object | undefined;

async function serve(respond: Respond) {
  const state = { isFailing: false };
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '', 'http://stub');
    const body = state.isFailing ? undefined : respond(`${request.method} ${url.pathname}`, url, await text(request));
    response.writeHead(state.isFailing ? 403 : body ? 200 : 404, { 'content-type': 'application/json' });
    response.end(
      JSON.stringify(body ?? { error: { code: state.isFailing ? 'forbidden' : 'not_found', message: 'no' } }),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return Object.assign(state, { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

async function runCycle(access: DriverAccess, whileRunning: (id: string) => unknown): Promise<void> {
  const id = await drivers.create(access, 'cloud-abc', USER_DATA);
  await whileRunning(id);
  expect(await drivers.list(access)).toEqual([{ id, name: 'cloud-abc' }]);
  expect(await drivers.list({ ...access, tags: { ...tags, 'shoal-mesh': 'msh-2' } })).toEqual([]);
  await drivers.delete(access, id);
  expect(await drivers.list(access)).toEqual([]);
}

withPrograms(['aws', 'moto_server'], 'creates, lists and deletes an EC2 instance', async () => {
  const { url, server } = await serve(() => undefined);
  server.close();
  const moto = spawn('moto_server', ['-H', '127.0.0.1', '-p', new URL(url).port], { stdio: 'ignore' });
  onTestFinished(() => void moto.kill());
  await expect.poll(async () => (await fetch(`${url}/moto-api/`)).ok).toBe(true);
  const credentials = {
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_ENDPOINT_URL: url,
    AWS_MAX_ATTEMPTS: '1',
  };
  const settings = { region: 'eu-west-1', image: 'ami-12c6146b', type: 't3.small' };
  const access = { driver: 'aws', settings, credentials, tags };
  await runCycle(access, async (InstanceId) => {
    const body = new URLSearchParams({ Action: 'DescribeInstanceAttribute', Attribute: 'userData', InstanceId });
    const headers = { authorization: 'AWS4-HMAC-SHA256 Credential=test/20270101/eu-west-1/ec2/aws4_request' };
    expect(await (await fetch(url, { method: 'POST', body, headers })).text()).toContain(`>${btoa(USER_DATA)}<`);
  });
  const wrongSubnet = { ...access, settings: { ...settings, subnet: 'subnet-0' } };
  await expect(drivers.create(wrongSubnet, 'cloud-def', USER_DATA)).rejects.toThrow('InvalidSubnetID');
  moto.kill();
  await once(moto, 'exit');
  await expect(drivers.list(access)).rejects.toThrow('Could not connect');
});

withPrograms(['hcloud'], 'creates, lists and deletes a Hetzner server', async () => {
  let created: object | undefined;
  const server = {
    id: 42,
    name: 'cloud-abc',
    server_type: {},
    datacenter: { location: {} },
    public_net: { ipv4: {}, ipv6: {} },
  };
  const action = { id: 1, status: 'success', progress: 100 };
  const api = await serve((route, { searchParams }, body) => {
    if (route === 'POST /servers') created = JSON.parse(body);
    if (route === 'DELETE /servers/42') created = undefined;
    const isSelected = [null, 'shoal-mesh=msh-1,shoal-pool=cloud'].includes(searchParams.get('label_selector'));
    return {
      server,
      servers: created && isSelected ? [server] : [],
      action,
      actions: [action],
      images: [{ id: 1, name: 'debian-12' }],
      server_types: [{ id: 2, name: 'cx22', architecture: 'x86' }],
      ssh_keys: [{ id: 3, name: 'ops' }],
      networks: [{ id: 4, name: 'lan', ip_range: '10.0.0.0/16' }],
      firewalls: [{ id: 5, name: 'edge' }],
    };
  });
  const settings = {
    image: 'debian-12',
    type: 'cx22',
    location: 'fsn1',
    'ssh-key': 'ops',
    network: 'lan',
    firewall: 'edge',
  };
  const access = {
    driver: 'hcloud',
    settings,
    credentials: { HCLOUD_TOKEN: 't'.repeat(64), HCLOUD_ENDPOINT: api.url },
    tags,
  };
  const expected = {
    name: 'cloud-abc',
    labels: tags,
    user_data: USER_DATA,
    location: 'fsn1',
    ssh_keys: [3],
    networks: [4],
  };
  await runCycle(access, () => expect(created).toMatchObject(expected));
  api.isFailing = true;
  await expect(drivers.list(access)).rejects.toThrow('forbidden');
});

withPrograms(['openstack'], 'creates, lists and deletes an OpenStack server', async () => {
  let created: object | undefined;
  const [image, flavor] = [
    { id: 'img', name: 'debian' },
    { id: 'm1', name: 'm1', original_name: 'm1' },
  ];
  const server = {
    id: 'abc-1',
    name: 'cloud-abc',
    status: 'ACTIVE',
    image,
    flavor,
    addresses: {},
    metadata: {},
    links: [],
  };
  const api = await serve((route, { searchParams }, body) => {
    const links = [{ rel: 'self', href: `${api.url}/v2` }];
    if (/^GET \/(v2\/?)?$/.test(route))
      return { versions: [{ id: 'v2.1', status: 'CURRENT', min_version: '2.1', version: '2.90', links }] };
    if (route.startsWith('POST')) created = JSON.parse(body).server;
    if (route.startsWith('DELETE') && route.endsWith('/abc-1')) created = undefined;
    if (route.includes('/images/')) return image;
    const isSelected =
      searchParams.getAll('tags').join() === 'shoal-mesh=msh-1,shoal-pool=cloud' && !searchParams.has('marker');
    return { server, servers: created && isSelected ? [server] : [], flavor, flavors: [flavor], images: [image] };
  });
  const settings = { image: 'img', flavor: 'm1', 'key-name': 'ops', 'availability-zone': 'a' };
  const credentials = { OS_AUTH_TYPE: 'admin_token', OS_TOKEN: 'token', OS_ENDPOINT: `${api.url}/v2` };
  const access = { driver: 'openstack', settings, credentials, tags };
  const expected = {
    name: 'cloud-abc',
    tags: ['shoal-mesh=msh-1', 'shoal-pool=cloud'],
    user_data: btoa(USER_DATA),
    key_name: 'ops',
  };
  await runCycle(access, () => expect(created).toMatchObject(expected));
  api.isFailing = true;
  await expect(drivers.list(access)).rejects.toThrow('403');
});
