import { expect, it } from 'vitest';
import { routed, type Services, scenario, type TestStack, withPassword } from './stack-scenario.ts';

const unrelated = 'image: "other:1"';

async function expectPushes(stack: TestStack, waiting: readonly Services[], passing: readonly Services[]) {
  for (const services of [...waiting, ...passing]) {
    const { risks = [], notices } = await stack.plan(services);
    const outcome = [notices.filter(({ level }) => level === 'error'), risks.some(({ blocksPush }) => blocksPush)];
    expect.soft(outcome, JSON.stringify([services, risks])).toEqual([[], waiting.includes(services)]);
  }
}

it(
  'a push waits if it opens a protected service in any way',
  scenario(async (stack) => {
    const web = routed(withPassword);
    const and = (route: string) => `x-shoal: { routes: [{ route: "a.test:80", ${withPassword} }, ${route}] }`;
    await stack.up({ web });
    await expectPushes(
      stack,
      [
        { web: routed() },
        { web: '' },
        { site: routed() },
        { web: routed('', 'b.test:80') },
        { site: routed('', 'b.test:81') },
        { web: routed('', '*.b.test:80') },
        { web: routed('', 'tls/a.test:443') },
        { web: and('"a.test/admin:80"') },
        { web: and('"b.test:80"') },
        { web: `${web}, ports: ["8080:80"]` },
        { web: `${web}, ports: [{ target: 80, published: 8080, mode: host }]` },
        { web: `${web}, network_mode: host` },
        { web, other: `${unrelated}, ${routed('', 'a.test/admin:80')}` },
        { web, other: `${unrelated}, ${routed('fallback: "web:80"', 'b.test:80')}` },
        { web: web.replace('basicAuth', 'path: /admin, basicAuth') },
        { web: web.replace('hunter2', 'other') },
        { web: web.replace('hunter2 }', 'hunter2 }, { name: bo, password: x }') },
      ],
      [
        { web: `${web}, environment: [A=1]` },
        { site: web },
        { other: '' },
        { web: routed(withPassword, 'b.test:81') },
        { web: and(`{ route: "b.test:80", ${withPassword} }`) },
        { web, other: `${unrelated}, ${routed('', 'b.test:80')}` },
      ],
    );
  }),
);

it(
  'a push waits if it opens a copy of a protected service, unless that was open',
  scenario(async (stack) => {
    const open = routed('', 'b.test:80');
    const blog = routed('', 'blog.test:80');
    const site = routed('', 'site.test:80');
    const all = { web: routed(withPassword), worker: '', blog: `${unrelated}, ${blog}`, site };
    const { site: _, ...withoutSite } = all;
    await stack.up(all);
    await expectPushes(
      stack,
      [
        { ...all, copy: open },
        { ...all, copy: 'ports: ["8080:80"]' },
        { ...all, copy: 'ports: [{ target: 80, published: 8080, mode: host }]' },
        { ...all, copy: 'network_mode: host' },
        { ...all, copy: routed(withPassword.replace('hunter2', 'other'), 'b.test:80') },
        { ...all, copy: open, web: `${unrelated}, ${all.web}` },
        { ...all, worker: open },
        { ...all, blog },
        { ...all, blog: `${unrelated}, ${routed('fallback: "worker:80"', 'blog.test:80')}` },
      ],
      [
        all,
        { ...all, copy: '' },
        { ...all, copy: routed(withPassword, 'b.test:80') },
        { ...all, other: `${unrelated}, ${open}` },
        { ...all, site: `${open}, ports: ["8080:81"]` },
        { ...withoutSite, renamed: site },
      ],
    );
  }),
);

it(
  'a push waits if it weakens any rule, and not for a way around it that existed',
  scenario(async (stack) => {
    const rules =
      'path: /a/b, allow: [10.0.0.0/16], deny: [10.0.1.0/24], teamOnly: true, forwardAuth: "sso:81", rateLimit: 10/s';
    const changed = (from: string, to: string) => ({
      web: `ports: ["8080:80"], ${routed(`policies: [{ ${rules.replace(from, to)} }]`)}`,
      sso: '',
    });
    await stack.up(changed('', ''));
    await expectPushes(
      stack,
      [
        changed('/16', '/8'),
        changed('/24', '/25'),
        changed('true', 'false'),
        changed(':81', ':82'),
        changed('10/s', '20/s'),
        changed('/b', '/b/c'),
      ],
      [changed('', ''), changed('/16', '/17'), changed('/24', '/23'), changed('10/s', '10/m'), changed('/b', '')],
    );
  }),
);

it(
  'a push waits if a service loses its data',
  scenario(async (stack, mesh) => {
    const db = 'volumes: ["one:/data", "/srv/db:/files", "/etc/localtime:/etc/localtime:ro"]';
    await stack.up({ db });
    const other = mesh.host(1).engine.containers.length > 0 ? 'h2' : 'h1';
    await expectPushes(
      stack,
      [
        { other: '' },
        { renamed: db },
        { db: db.replace('one', 'two') },
        { db: db.replace('/data', '/other') },
        { db: db.replace('/srv/db', '/srv/other') },
        { db: db.replace('"one:/data",', '') },
        { db: `${db}, tmpfs: [/data/base]` },
      ],
      [{ db: `${db}, environment: [A=1]` }, { db: db.replace('/etc/localtime:/etc/localtime:ro', 'two:/more') }],
    );
    const bound = 'volumes: ["/srv/db:/files"]';
    await stack.up({ db: bound });
    await expectPushes(
      stack,
      [{ db: `${bound}, deploy: { placement: { constraints: [node.hostname == ${other}] } }` }],
      [],
    );
  }),
);

it(
  'a deploy takes away only what its confirmed plan did',
  scenario(async (stack) => {
    await stack.up({ web: 'ports: ["8080:80"]', db: `volumes: ["one:/data"], ${routed()}` });
    const { risks = [] } = await stack.plan({ web: '' });
    expect(risks.filter(({ needsConfirmation }) => needsConfirmation)).toMatchObject([
      { detail: 'The route tcp/8080:80 of web is removed.' },
    ]);
    const acceptedRisks = risks.map(({ id }) => id);
    await stack.commandOf({ web: '' }, { acceptedRisks });
    await stack.up({ web: 'ports: ["8080:80", "8081:80"]' });
    await expect(stack.commandOf({ web: '' }, { acceptedRisks })).rejects.toThrow(/confirmed.*\n.*tcp\/8081:80/);
  }),
);
