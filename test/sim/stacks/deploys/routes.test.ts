import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { idempotencyRecords } from '../../../../agent/foundation/catalog/records.ts';
import { canonicalJson } from '../../../../agent/foundation/lib/core/canonical-json.ts';
import { NO_TIMEOUT_MS } from '../../../../protocol/schemas/traffic/route.ts';
import { begin } from '../../framework/agent-scenario.ts';
import { named, routed, scenario, stackOn, withPassword } from './stack-scenario.ts';

const hash = '$apr1$H6uskkkW$IgXLP6ewTrSuBkTrqE8wj/';
const labelled = (middleware: string) =>
  `expose: [80], labels: ["traefik.http.routers.a.rule=Host(\`a.test\`)", traefik.http.routers.a.middlewares=m, "traefik.http.middlewares.m.${middleware}"]`;
const labelledUser = labelled(`basicauth.users=al:${hash.replaceAll('$', '$$$$')}`);

describe('the routes of a stack', () => {
  it(
    'let two proxies share ports 80 and 443 by name',
    scenario(async (stack, mesh) => {
      const proxyFor = (name: string) => ({ web: `ports: ["80:80", "443:443"], ${routed('', `tls/${name}:443`)}` });
      await stackOn(mesh, 'first').up(proxyFor('a.test'));
      await stack.up(proxyFor('b.test'));
      expect(stack.routes()).toMatchObject([{ host: 'b.test' }, { host: 'b.test' }]);
      expect((await stack.plan(proxyFor('b.test'))).apps).toMatchObject([{ change: 'unchanged' }]);
    }),
  );

  it(
    'lead to its own proxy before that is ready, for ACME challenges, and go if the deploy is undone',
    scenario(async (stack, mesh) => {
      const web = `ports: ["80:80", "443:443"], ${routed('', 'tls/a.test:443')}`;
      const operationId = await begin(
        mesh,
        1,
        await stack.commandOf({ web: `${web}, healthcheck: { test: [CMD, "false"] }` }),
      );
      await mesh.until('both routes', () => stack.routes().length === 2);
      expect(stack.routes()).toMatchObject([{ host: 'a.test' }, { host: 'a.test' }]);
      await mesh.cancel(1, operationId);
      await mesh.until('no route', () => stack.routes().length === 0);
    }),
  );

  it(
    'lose what the file no longer has, keep what was set outside it, and get both back in a rollback',
    scenario(async (stack) => {
      await stack.up({ web: routed() });
      expect(stack.options()).toMatchObject({ autoRedirectHttps: true });
      const first = { web: routed(`sticky: true, redirectHttps: true, ${withPassword}`) };
      await stack.up(first);
      const basicAuth = [{ name: 'al' }, { name: 'bo', password: 'other' }];
      await stack.put({ ...named, options: { maxBodyBytes: 5, policies: [{ basicAuth, deny: ['::1'] }] } });
      expect((await stack.plan(first)).apps).toMatchObject([{ change: 'unchanged' }]);
      await stack.up({ web: routed() });
      expect(stack.options()).toMatchObject({ sticky: false, autoRedirectHttps: true, maxBodyBytes: 5 });
      expect(stack.options()?.policies).toEqual([{ basicAuth: [{ name: 'bo' }], deny: ['::1'] }]);
      await stack.rollBack();
      expect(stack.options()).toMatchObject({
        sticky: true,
        policies: [{ basicAuth: [{ name: 'al' }, { name: 'bo' }] }],
      });
    }),
  );

  it(
    'show no password or hash, and warn before they are opened or bypassed',
    scenario(async (stack, mesh) => {
      const services = { web: routed(withPassword, 'b.test:80'), wiki: labelledUser };
      await stack.up(services);
      const { platform } = mesh.host(1);
      const plan = await stack.plan({ web: routed('', 'b.test:80'), wiki: `${labelledUser}, ports: ["8080:80"]` });
      const shown = [plan, stack.routes(), platform.stacks.list(), platform.versions('shop', 'wiki')];
      expect(JSON.stringify(shown)).toContain('basicauth.users');
      expect(JSON.stringify(shown)).not.toMatch(/hunter2|\$2b\$|\$apr1/);
      expect(plan.notices.flatMap(({ level, detail }) => (level === 'warning' ? detail : []))).toEqual([
        expect.stringContaining('b.test:80 loses basicAuth'),
        expect.stringContaining('the route tcp/8080:80 reaches port 80'),
      ]);
    }),
  );

  it(
    'leave no fast hash of a request with a password in the catalog',
    scenario(async (stack, mesh) => {
      await stack.up({ web: routed() });
      const originalRequest = { ...named, options: { policies: [{ basicAuth: [{ name: 'al', password: 'x' }] }] } };
      const command = { kind: 'route.put', stack: 'shop', app: 'web', ...originalRequest } as const;
      const send = () => mesh.run(1, command, { idempotencyKey: 'key', originalRequest });
      await send();
      expect(await send()).toMatchObject({ replayed: true });
      expect(JSON.stringify(mesh.host(1).services.catalog.get(idempotencyRecords.key('admin', 'key')))).not.toContain(
        createHash('sha256').update(canonicalJson(originalRequest)).digest('hex'),
      );
    }),
  );

  it(
    'keep a password from outside the file when their service is recreated or renamed',
    scenario(async (stack) => {
      await stack.up({ web: routed() });
      await stack.put({ ...named, options: { policies: [{ basicAuth: [{ name: 'al', password: 'x' }] }] } });
      for (const services of [{ web: `${routed()}, deploy: { mode: global }` }, { site: routed() }]) {
        await stack.up(services);
        expect(stack.routes()).toMatchObject([{ options: { policies: [{ basicAuth: [{ name: 'al' }] }] } }]);
      }
    }),
  );

  it(
    'are restored if the deploy fails, and wait for their authentication app',
    scenario(async (stack, mesh) => {
      await stack.up({ web: routed(withPassword) });
      const before = stack.options();
      const bad = 'command: [sh, -c, exit 1], depends_on: [web]';
      const command = await stack.commandOf({ web: routed('accessLog: off'), bad });
      expect(await mesh.finished(1, await begin(mesh, 1, command), 240_000)).toMatchObject({ state: 'failed' });
      expect(stack.options()).toEqual(before);
      await stack.up({ web: routed('policies: [{ forwardAuth: "sso:81" }]'), sso: 'depends_on: [web]' });
      expect(stack.options()?.policies).toEqual([{ forwardAuth: { app: 'sso', port: 81 } }]);
    }),
  );

  it(
    'protect the automatic name throughout a deploy that renames their route',
    scenario(async (stack, mesh) => {
      const routes = (name: string) =>
        `x-shoal: { routes: ["80", { route: "${name}:80", policies: [{ allow: [192.0.2.0/24] }] }] }`;
      await stack.up({ web: routes('a.test') });
      await mesh.advance(1_000);
      const seen = new Set<string | undefined>();
      const { proxy } = mesh.host(1);
      mesh.clock.every(5, () => seen.add(proxy.state?.routes.find(({ host }) => !host)?.policies?.[0]?.allow?.join()));
      await stack.up({ web: `environment: [A=b], ${routes('b.test')}` });
      expect([...seen]).toEqual(['192.0.2.0/24']);
    }),
  );

  it(
    'are protected throughout a deploy that turns a route into a path policy',
    scenario(async (stack, mesh) => {
      await stack.up({
        web: 'x-shoal: { routes: [a.test:80, { route: "a.test/admin:80", policies: [{ teamOnly: true }] }] }',
      });
      const counts = new Set<number>();
      mesh.clock.every(5, () => counts.add(stack.routes().filter(({ options }) => options?.policies).length));
      await stack.up({ web: `environment: [A=b], ${routed('policies: [{ path: /admin, teamOnly: true }]')}` });
      expect([stack.routes().length, Math.min(...counts)]).toEqual([1, 1]);
    }),
  );

  it(
    'never move to a free port if they are protected or pass TLS through',
    scenario(async (stack, mesh) => {
      await stack.up({ web: `${routed()}, ports: ["80:80"]` });
      const copy = stackOn(mesh, 'copy');
      await copy.commandOf({ web: routed() });
      for (const web of [
        routed(withPassword),
        routed('', 'tls/a.test:443'),
        `${routed(withPassword, '80')}, ports: ["80:80"]`,
      ])
        await expect(copy.commandOf({ web })).rejects.toThrow(/shop\/web/);
    }),
  );

  it(
    'get no limits from a Compose port, which leaves their own settings alone',
    scenario(async (stack) => {
      const port = 'ports: ["80:80"]';
      await stack.up({ web: port });
      expect(stack.options()).toMatchObject({ maxBodyBytes: 0, timeoutMs: NO_TIMEOUT_MS });
      await stack.put({ targetPort: 80, options: { timeoutMs: 1_000 } });
      await stack.up({ web: `${port}, ${routed('maxBody: 1k', '80')}` });
      expect(stack.routes()).toMatchObject([{ default: true, options: { maxBodyBytes: 1_024, timeoutMs: 1_000 } }]);
      await stack.up({ web: `${port}, ${routed('idleTimeout: 2s', '80')}` });
      expect(stack.routes()).toMatchObject([{ default: true, options: { maxBodyBytes: 0, timeoutMs: 2_000 } }]);
      await stack.up({ web: port });
      expect(stack.options()).toMatchObject({ timeoutMs: NO_TIMEOUT_MS });
    }),
  );
});

it(
  'a restart keeps the order of the file, so that two databases never share a host path',
  scenario(async (stack, mesh) => {
    await stack.up({ db: 'volumes: ["/srv/db:/data"]' });
    const id = await begin(mesh, 1, { kind: 'app.restart', stack: 'shop', app: 'db', cluster: 'default' });
    await mesh.until('the restart to end', () => {
      const running = mesh.hosts.flatMap(({ engine }) => engine.containers).filter(({ state }) => state === 'running');
      expect(running.length).toBeLessThan(2);
      return mesh.host(1).platform.operation(id)?.state === 'succeeded';
    });
  }),
);
