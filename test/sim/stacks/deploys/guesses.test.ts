import { beforeAll, expect, it } from 'vitest';
import { wordsOf } from '../../../framework/command-lines.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import '../../../../agent/cli/guesses/suggest-command.ts';

const { mesh, cli, attempt } = await startStackCli();
const files = composeOf('', { others: 'db: { image: "test:1" }', top: 'name: shop' });
const WORKS = undefined;

beforeAll(() => cli('up --route web=shop.test:80', { files }));

const nextOf = (stderr: string) => /^next: shoal (.*?)(?: {3}\(.*)?$/m.exec(stderr)?.[1];

it.each([
  // Docker Compose
  ['up -d', WORKS],
  ['down', 'stack rm shop --source-only'],
  ['ps shop', WORKS],
  ['logs -f --tail 100 web', WORKS],
  ['restart shop', WORKS],
  ['stop shop', WORKS],
  ['start shop', WORKS],
  ['exec -it web sh', 'exec -it shop/web -- sh'],
  ['run --rm web rake db:migrate', 'run shop/web-run --from web -- rake db:migrate'],
  ['pull', 'stack deploy shop --pull'],
  // Heroku
  ['apps', 'stack ls'],
  ['logs --tail -a shop', 'logs shop -f'],
  ['config -a shop', 'stack env ls shop --with-values'],
  ['config:set KEY=value -a shop', 'stack env set shop KEY=value'],
  ['ps:scale web=3 -a shop', 'scale shop/web=3'],
  ['ps:restart -a shop', 'restart shop'],
  ['releases -a shop', 'stack history shop'],
  ['rollback v3 -a shop', 'rollback shop --to 3'],
  ['domains:add shop.example.com -a shop', 'route add shop/web shop.example.com:80'],
  ['pg:psql -a shop', 'exec -it shop/db -- sh -c \'psql -U "%{POSTGRES_USER:-postgres}"\''],
  ['maintenance:on -a shop', 'route policy shop/web --maintenance'],
  ['maintenance:off -a shop', 'route policy shop/web --no-maintenance'],
  // Fly
  ['launch', 'up'],
  ['deploy -a shop', 'stack deploy shop'],
  ['status -a shop', 'stack show shop'],
  ['logs -a shop', 'logs shop'],
  ['secrets set KEY=value -a shop', 'stack env set shop KEY'],
  ['secrets list -a shop', 'stack env ls shop'],
  ['scale count 3 -a shop', 'scale shop/web 3'],
  ['ssh console -a shop', 'exec -it shop/web'],
  ['certs add shop.example.com -a shop', 'route add shop/web shop.example.com:80'],
  ['apps destroy shop', 'stack rm shop'],
  // Kamal
  ['setup', 'up'],
  ['redeploy', 'stack deploy shop'],
  ['app logs -f', 'logs shop -f'],
  ["app exec -i 'bin/rails console'", "exec -it shop/web -- sh -c 'bin/rails console'"],
  ['app details', 'ps shop'],
  ['app stop', 'stop shop'],
  ['accessory logs db', 'logs shop/db'],
  ['accessory reboot db', 'restart shop/db'],
  ['rollback 3', 'rollback shop --to 3'],
  ['audit', 'audit ls'],
  // Dokku
  ['apps:create shop', 'stack set shop'],
  ['apps:list', 'stack ls'],
  ['logs shop -t', WORKS],
  ['config:unset shop KEY', 'stack env rm shop KEY'],
  ['ps:report shop', 'ps shop'],
  ['ps:rebuild shop', 'stack deploy shop'],
  ['enter shop web', 'exec -it shop/web'],
  ['letsencrypt:enable shop', 'setting set acme --email EMAIL'],
  ['postgres:create db', 'db create shop/db --engine postgres'],
  ['postgres:export db', 'exec shop/db -- sh -c \'pg_dumpall -U "%{POSTGRES_USER:-postgres}"\''],
])('%s works, or leads to: %s', async (line, next) => {
  await mesh.until('no operation runs', () => mesh.host(1).platform.stacks.get('shop')?.item.status === 'deployed');
  // Following the logs ends only with the timeout.
  const isEndless = next === WORKS && line.includes(' -f ');
  const { exitCode, stderr } = await attempt([...wordsOf(line), ...(isEndless ? ['--timeout', '1s'] : [])], { files });
  if (next === WORKS) expect(isEndless ? [0, 7] : [0], stderr).toContain(exitCode);
  else expect(nextOf(stderr), stderr).toBe(next.replace('%{', '${'));
});

it.each([
  ['restart web', 'restart shop/web'],
  ['stop web db', 'stop shop/web && shoal stop shop/db'],
  ['logs web db -f', 'stack logs shop web db -f'],
  ['exec -T db ls -a /', 'exec -i shop/db -- ls -a /'],
  ['run rake db:migrate -a shop', 'run shop/web-run --from web -- rake db:migrate'],
  ['run web ls -a tmp', 'run shop/web-run --from web -- ls -a tmp'],
  ['logs', 'logs shop'],
  ['run shop/web ls', 'run shop/web-run --from web -- COMMAND'],
  ['rm shop', 'stack rm shop'],
  ['cp shop/web:/etc/hosts .', 'container cp shop/web:/etc/hosts .'],
])('outside the directory of the stack, %s leads to: %s', async (line, next) => {
  expect(nextOf((await attempt(line)).stderr)).toBe(next);
});

it('says that a deploy has left an app stopped', async () => {
  await cli('stop shop/web');
  const output = await cli('up', { files });
  expect(output).toContain('web is still stopped; to start it: shoal start shop/web');
  expect(output).not.toContain('db is still stopped');
  await cli('start shop/web');
});

it('does not choose between stacks, except by the directory', async () => {
  await cli('up blog', { files });
  expect(nextOf((await attempt('down')).stderr)).toBe('stack rm STACK --source-only');
  expect(nextOf((await attempt('stop web')).stderr)).toBe('stop STACK/web');
  expect(nextOf((await attempt('stop web', { files })).stderr)).toBe('stop shop/web');
});

it('suggests no other name beside the exact command', async () => {
  await cli('up auth', { files: composeOf('') });
  const { stderr } = await attempt('exec web ls', { files });
  expect(nextOf(stderr)).toContain('shop/web');
  expect(stderr).not.toContain('Did you mean');
});
