import { describe, expect, it } from 'vitest';
import type { ContainerIdentity } from '../../../../agent/workloads/runtime/core/container.ts';
import { replicaSpec } from '../../../../agent/workloads/runtime/core/replica-spec.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';

const host = { hostId: 'id1', hostName: 'h1', labels: { zone: 'a', arch: 'amd64', os: 'linux' } };
const identity: ContainerIdentity = {
  containerId: 'ct_ABC' as ContainerId,
  name: 'shop-db-2-abcd',
  stack: 'shop',
  app: 'db',
  appUid: 'uid',
  cluster: 'default',
  version: 1,
  replica: 2,
  specHash: '',
  operationId: '',
  spec: { image: 'db' },
  ports: [],
  createdAtMs: 0,
};
const specOf = (spec: Partial<ResolvedSpec>, fields: Partial<ContainerIdentity> = {}) =>
  replicaSpec({ ...identity, ...fields, spec: { image: 'db', ...spec } }, host);

describe('the host name of a replica', () => {
  it('is the name that Docker Compose gives the container, unless the spec has one', () => {
    expect(specOf({}).hostname).toBe('shop-db-3');
    expect(specOf({}, { cluster: 'edge' }).hostname).toBe('shop-db-edge-3');
    expect(specOf({ hostname: '{{.Node.Hostname}}-{{ .Task.Slot }}' }).hostname).toBe('h1-3');
    expect(specOf({ networkMode: 'host' }).hostname).toBeUndefined();
  });

  it('is a DNS label of its own, whatever the name of the app', () => {
    const names = ['my-db', 'my_db', 'My.db', 'x'.repeat(63)].flatMap((app) =>
      [0, 1].map((replica) => specOf({}, { app, replica }).hostname),
    );
    expect(new Set(names).size).toBe(8);
    for (const name of names) expect(name).toMatch(/^[a-z0-9-]{1,63}$/);
  });
});

describe('the environment of a replica', () => {
  it('identifies it in all its containers, unless the user sets the same variable', () => {
    const { env, sidecars } = specOf({ env: { SHOAL_APP: 'mine' }, sidecars: [{ name: 'log', image: 'log' }] });
    const variables = { SHOAL_STACK: 'shop', SHOAL_APP: 'db', SHOAL_REPLICA: '2', SHOAL_HOST: 'h1', SHOAL_ZONE: 'a' };
    expect(env).toEqual({ ...variables, SHOAL_APP: 'mine' });
    expect(sidecars?.[0]?.env).toEqual(variables);
  });

  it.each([
    ['{{.Task.Slot}} {{.Task.Name}} {{.Service.Name}}', '3 shop_db.3.abc shop_db'],
    ['{{.Node.ID}} {{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}', 'id1 linux/x86_64'],
    ['{{index .Service.Labels "com.docker.stack.namespace"}}', 'shop'],
    ['{{index .Service.Labels "tier"}}{{index .Service.Labels "constructor"}}', '{{.Task.Slot}}'],
    ['{{"{{"}}.Task.Slot}}', '{{.Task.Slot}}'],
    ['{{range .}}{{.Name}}{{"{{"}}{{end}}', '{{range .}}{{.Name}}{{"{{"}}{{end}}'],
  ])('has %s as %s', (VALUE, expected) => {
    expect(specOf({ env: { VALUE }, labels: { tier: '{{.Task.Slot}}' } }).env?.VALUE).toBe(expected);
  });
});

it('expands a host path only for a Compose service', () => {
  const binds = ['/srv/{{.Task.Slot}}:/data'];
  expect(specOf({ binds, compose: true }).binds).toEqual(['/srv/3:/data']);
  expect(specOf({ binds }).binds).toEqual(binds);
});
