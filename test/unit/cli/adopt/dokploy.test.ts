import { describe, expect, it } from 'vitest';
import type { DockerHost, SwarmService } from '../../../../agent/cli/adopt/docker-host.ts';
import { composed, container, folderWith, hostWith, plansOf } from './docker-fixture.ts';

// The names, labels and files are those that Dokploy creates. It runs applications and databases as Swarm services.

const NETWORK = 'dokploy-network';
const APP = 'shop-web-a1b2c3';
const ROUTERS = `
http:
  routers:
    ${APP}-router-1:
      rule: Host(\`shop.example.com\`)
      service: ${APP}-service-1
      middlewares: [redirect-to-https]
      entryPoints: [web]
    ${APP}-router-websecure-1:
      rule: Host(\`shop.example.com\`)
      service: ${APP}-service-1
      middlewares: []
      entryPoints: [websecure]
      tls: { certResolver: letsencrypt }
  services:
    ${APP}-service-1:
      loadBalancer: { servers: [{ url: "http://${APP}:3000" }], passHostHeader: true }
`;
const TRAEFIK = `
providers:
  swarm: { exposedByDefault: false }
  docker: { exposedByDefault: false, network: ${NETWORK} }
  file: { directory: /etc/dokploy/traefik/dynamic }
entryPoints:
  web: { address: ":80" }
  websecure: { address: ":443", http: { tls: { certResolver: letsencrypt } } }
`;
const MIDDLEWARES =
  'http: { middlewares: { redirect-to-https: { redirectScheme: { scheme: https, permanent: true } } } }';
const routerLabels = (router: string, entrypoint: string) => ({
  [`traefik.http.routers.${router}.rule`]: 'Host(`blog.example.com`)',
  [`traefik.http.routers.${router}.entrypoints`]: entrypoint,
  [`traefik.http.routers.${router}.service`]: router,
  [`traefik.http.services.${router}.loadbalancer.server.port`]: '2368',
});

const serviceOf = (
  name: string,
  Mode: SwarmService['Spec']['Mode'] = { Replicated: { Replicas: 1 } },
): SwarmService => ({
  ID: `id${name.replaceAll('-', '')}`,
  CreatedAt: '2026-01-01T00:00:00Z',
  Spec: {
    Name: name,
    Labels: {},
    Mode,
    TaskTemplate: {
      Networks: [{ Target: NETWORK }],
      ContainerSpec: {
        Image: `${name}:latest`,
        Env: ['SESSION_SECRET=hunter2hunter2'],
        Mounts: [{ Type: 'volume', Source: `${name}-data`, Target: '/data' }],
      },
    },
  },
});
const taskOf = (name: string) =>
  container(`${name}.1.abc`, { image: `${name}:latest`, labels: { 'com.docker.swarm.service.name': name } });

function dokploy(swarm: Partial<NonNullable<DockerHost['swarm']>> = {}): DockerHost {
  const root = folderWith({
    'traefik/traefik.yml': TRAEFIK,
    'traefik/dynamic/middlewares.yml': MIDDLEWARES,
    [`traefik/dynamic/${APP}.yml`]: ROUTERS,
    'compose/blog-x9y8z7/files/content/post': 'x',
  });
  const names = ['dokploy', 'dokploy-postgres', 'dokploy-redis', APP];
  const traefik = container('dokploy-traefik', {
    image: 'traefik:v3.1.2',
    ports: ['80:80', '443:443'],
    networks: [NETWORK],
    mounts: [
      `${root}/traefik/traefik.yml:/etc/traefik/traefik.yml`,
      `${root}/traefik/dynamic:/etc/dokploy/traefik/dynamic`,
      '/var/run/docker.sock:/var/run/docker.sock',
    ],
  });
  const blog = container('blog-x9y8z7-ghost-1', {
    networks: [NETWORK],
    labels: {
      ...composed('blog-x9y8z7', 'ghost', `${root}/compose/blog-x9y8z7/code`, 'docker-compose.yml'),
      'traefik.enable': 'true',
      'traefik.docker.network': NETWORK,
      ...routerLabels('blog-x9y8z7-1-web', 'web'),
      'traefik.http.routers.blog-x9y8z7-1-web.middlewares': 'redirect-to-https@file',
      ...routerLabels('blog-x9y8z7-1-websecure', 'websecure'),
      'traefik.http.routers.blog-x9y8z7-1-websecure.tls.certresolver': 'letsencrypt',
    },
  });
  return hostWith([traefik, blog, ...names.map(taskOf)], {
    networks: [
      { Id: NETWORK, Name: NETWORK, Driver: 'overlay', Internal: false, Attachable: true, Labels: {}, Options: {} },
    ],
    swarm: { nodeId: 'here', services: names.map((name) => serviceOf(name)), tasks: [], configs: new Map(), ...swarm },
  });
}

it("lists applications and Compose projects with their domains, and none of Dokploy's own services", () => {
  const plans = plansOf(dokploy());
  expect(Object.keys(plans)).toEqual(['blog-x9y8z7', APP]);
  expect(plans[APP]?.apps).toMatchObject([{ domains: ['shop.example.com:3000'], variables: ['SESSION_SECRET'] }]);
  expect(plans['blog-x9y8z7']?.apps).toMatchObject([{ domains: ['blog.example.com:2368'] }]);
  for (const { text } of Object.values(plans)) expect(text).not.toMatch(/hunter2|"error/);
});

it('scales an application to 0, and lets Traefik find the new container under its old name', () => {
  expect(plansOf(dokploy())[APP]?.request).toMatchObject({
    containers: [{ name: APP, service: { replicas: 1 } }],
    mounts: [{ dockerVolume: `${APP}-data` }],
    sharedNetworks: [{ networks: [{ name: NETWORK, aliases: [APP] }] }],
    proxy: { container: { name: 'dokploy-traefik' }, stops: false },
  });
});

describe('a Swarm service is refused', () => {
  const elsewhere = { ServiceID: serviceOf(APP).ID, NodeID: 'other', DesiredState: 'running' };
  const onWorker = () => {
    const { swarm: _, ...host } = dokploy();
    return host;
  };

  it.each([
    ['it has data on other nodes', () => dokploy({ tasks: [elsewhere] })],
    ['it is not a replicated service', () => dokploy({ services: [serviceOf(APP, {})] })],
    ['only a Swarm manager can scale it to 0', onWorker],
  ])('because %s', (reason, hostOf) => {
    expect(plansOf(hostOf())[APP]?.notices).toContain(`error: ${APP} cannot be adopted: ${reason}`);
  });
});
