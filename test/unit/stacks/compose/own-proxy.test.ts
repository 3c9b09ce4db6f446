import { describe, expect, it } from 'vitest';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { mapCompose } from './map-compose.ts';

const ports = 'ports: ["80:8080", "443:8443"]';
const socket = 'volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]';
const labelled = (...hosts: string[]) =>
  `expose: [80], labels: ["traefik.http.routers.a.rule=${hosts.map((host) => `Host(\`${host}\`)`).join(' || ')}"]`;
const routesOf = ({ apps }: ReturnType<typeof mapCompose>, name = 'proxy') => apps[name]?.routes?.map(formatRoute);

describe("a stack's own proxy", () => {
  it.each([
    ['', ['proxy=tls/a.test:8443']],
    ['', ['proxy=a.test:8443']],
    ['x-shoal: { routes: ["tls/a.test:8443"] }', []],
    ['x-shoal: { routes: ["a.test:8080"] }', ['proxy=tls/a.test:8443']],
  ])('gets both ports for a name from %j and %j', (keys, routes) => {
    const mapped = mapCompose({ proxy: `${ports}, ${keys}` }, { routes });
    expect(routesOf(mapped)).toEqual(['a.test:8080', 'tls/a.test:8443']);
    expect(mapped.apps.proxy?.ports).toMatchObject([{ published: 80 }]);
    expect(mapped.text).not.toContain('--route');
  });

  it.each([
    'ports: ["127.0.0.1:80:8080", "443:8443"]',
    `${ports}, x-shoal: { routes: [{ route: 8080, policies: [{ allow: [10.0.0.0/8] }] }] }`,
  ])('gets no open route to a restricted port: %s', (proxy) => {
    expect(routesOf(mapCompose({ proxy }, { routes: ['proxy=tls/a.test:8443'] }))).not.toContain('a.test:8080');
  });

  it("leaves the host's ports to the ingress", () => {
    const onHost = [80, 443].map((port) => `{ target: ${port}, published: ${port}, mode: host }`);
    const mapped = mapCompose({ proxy: `ports: [${onHost}, "443:443/udp"]` }, { routes: ['proxy=tls/a.test:443'] });
    expect(routesOf(mapped)).toEqual(['a.test:80', 'tls/a.test:443']);
    expect([mapped.apps.proxy?.ports, mapped.apps.proxy?.spec.ports]).toEqual([undefined, undefined]);
    expect(mapped.text).toMatch(/^warning.*HTTP\/3/m);
  });

  it.each([
    [
      'volumes: ["./Caddyfile:/c:ro"]',
      { Caddyfile: '# c.test {\na.test, https://b.test {\n  reverse_proxy d.test {\n}}' },
    ],
    ['volumes: ["./conf:/c"]', { 'conf/site': 'server { server_name _ a.test b.test $x.test; }' }],
    [socket, {}],
  ])('is suggested flags that work, with the names from %s', (keys, files) => {
    const services = { proxy: `${ports}, ${keys}`, web: keys === socket ? labelled('a.test', 'b.test') : '' };
    const routes = mapCompose(services, { files }).text.match(/(?<=--route )\S+/g) ?? [];
    expect(routes).toEqual(['proxy=tls/a.test:8443', 'proxy=tls/b.test:8443']);
    const mapped = mapCompose(services, { files, routes });
    expect(routesOf(mapped)).toHaveLength(4);
    expect(mapped.text).not.toContain('--route');
  });

  it('is stopped and replaced when it gets a name, if it orders its own certificates', () => {
    const map = (name: string, ...hosts: string[]) =>
      mapCompose({ [name]: ports }, { routes: hosts.map((host) => `${name}=tls/${host}:8443`) }).apps[name];
    const traefik = map('traefik', 'a.test', 'b.test');
    expect(traefik?.rollout).toMatchObject({ maxSurge: 0 });
    expect(traefik?.spec).not.toEqual(map('traefik', 'a.test')?.spec);
    expect(traefik?.spec).toEqual(map('traefik', 'b.test', 'a.test')?.spec);
    expect(map('nginx', 'a.test')?.spec).toEqual(map('nginx')?.spec);
  });

  it('is suggested a placeholder if its names are unknown', () => {
    expect(mapCompose({ proxy: ports }).text).toMatch(/^warning.*--route proxy=tls\/NAME:8443 /m);
  });

  it.each(['tls/www.a.test:8443', 'tls/*.a.test:8443', 'www.a.test:8080'])(
    'takes over the labels for %s only',
    (route) => {
      const services = { proxy: `${ports}, ${socket}`, web: labelled('www.a.test', 'b.test') };
      const mapped = mapCompose(services, { routes: [`proxy=${route}`] });
      expect(routesOf(mapped, 'web')).toEqual(['b.test:80']);
      expect(mapped.text).toContain('"proxy" gets the requests for www.a.test');
    },
  );
});

it('a service with the Docker socket is told what it sees', () => {
  expect(mapCompose({ a: socket }).text).toMatch(/^warning.*its own host.*none on other hosts/m);
  expect(mapCompose({ a: `${socket}, deploy: { mode: global }` }).text).toMatch(/its own host.*none on other hosts/);
});

describe('ipv4_address', () => {
  const db = 'networks: { default: { ipv4_address: 172.20.0.5 } }';
  const options = {
    files: { 'conf/app': 'server 172.20.0.5:80;', 'app.env': 'DB=172.20.0.5', old: '# 172.20.0.5' },
    top: 'configs: { c: { content: "to 172.20.0.5." } }',
  };

  it('is ignored if nothing refers to it', () => {
    const { document, text } = mapCompose({ db, web: 'dns: [172.20.0.53], volumes: ["./old:/c:ro"]' }, options);
    expect(document).toBeDefined();
    expect(text).toMatch(/^warning.*ipv4_address: Ignored/m);
  });

  it.each([
    ['dns: [172.20.0.5]', 'services.web.dns'],
    ['extra_hosts: ["db:172.20.0.5"]', 'services.web.extra_hosts'],
    ['env_file: app.env', 'services.web'],
    ['volumes: ["./conf:/c"]', './conf/app'],
    ['configs: [c]', 'configs.c'],
  ])('is refused with %s', (web, source) => {
    const { document, text } = mapCompose({ db, web }, options);
    expect(document).toBeUndefined();
    expect(text).toContain(`172.20.0.5 is used in ${source}`);
  });
});
