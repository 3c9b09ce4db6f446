import { beforeAll, expect, it, vi } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { watchContainers } from '../../../framework/linked-containers.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { deployOf } from '../../framework/agent-scenario.ts';

const { mesh, address, finish, attempt, cli, fails, json, version } = await startStackCli(1, {
  localImages: ['redis:8'],
});
const user = 'developer';
const { platform } = mesh.host(1);

beforeAll(() => cli('image namespace set default --public'));

const containersOf = (stack: string) => platform.containers({ stack });
const approvalsOf = async (stack: string): Promise<string[]> =>
  (await json('team show blue')).approvals.flatMap((each: { stack: string; need: string }) =>
    each.stack === stack ? each.need : [],
  );

async function post(path: string, body: object, token = 'root') {
  const headers = { authorization: `Bearer shoal_${token}`, 'content-type': 'application/json' };
  const response = await finish(
    fetch(`${address}/v1/${path}`, { method: 'POST', headers, body: JSON.stringify(body) }),
  );
  return `${response.status} ${await finish(response.text())}`;
}

/** Deploys an app that sees the processes of its host, with a grant that is then revoked. */
async function deployAndRevoke(stack: string, fields = ''): Promise<void> {
  await cli('team grant blue host-access');
  const files = composeOf(`pid: host, ${fields}`, { top: 'volumes: { data: {} }' });
  await cli(`stack deploy ${stack} --yes`, { files, user });
  await cli('team grant blue host-access --revoke');
}

it("asks a mesh admin whose deploy would apply a developer's saved variable, whatever --yes says", async () => {
  const files = composeOf('pid: "%{DEBUG:+host}", privileged: "%{DEBUG:-false}", environment: { LOG: "%{LOG:-info}" }');
  await cli('stack deploy trap --yes', { files, user });
  await cli('stack env set trap DEBUG=true --no-deploy', { user });
  const change = 'stack env set trap LOG=debug --yes';
  const { exitCode, output } = await attempt(change);
  expect([exitCode, output]).toEqual([6, expect.stringMatching(/again with --approve 'p\S+' --approve 'p\S+'\n/)]);
  expect(await fails(`${change} --approve pid=host`)).toContain('privileged=true, without the grant host-access');
  expect([version('trap').spec.pid, await approvalsOf('trap')]).toEqual([undefined, []]);

  const audited = vi.spyOn(platform.audit, 'record');
  await cli(`${change} --approve pid=host --approve privileged=true`);
  expect(version('trap').spec).toMatchObject({ pid: 'host', privileged: true });
  expect(audited.mock.calls.flatMap(([{ details }]) => details)).toContain('approved=pid=host');
  await cli('stack env set trap LOG=warn --yes', { user });
});

it('keeps an approval through a rename, and ends it on request and with its stack', async () => {
  await cli('stack rename trap snare --yes', { user });
  await cli('restart snare/web', { user });
  expect(await cli('team grant blue pid=host --revoke')).toContain('pid=host for stack snare');
  expect(await fails('team grant blue pid=host --revoke')).toContain('is not approved');
  expect(await fails('restart snare/web', { user })).toContain('needs the grant host-access');
  expect(await approvalsOf('snare')).toEqual(['privileged=true']);
  await cli('stack rm snare --purge --volumes --yes', { user });
  expect(await fails('stack deploy snare --yes', { files: composeOf('privileged: true'), user })).toContain(
    'host-access',
  );
});

it('takes approvals from the body of any request, but only from a mesh admin', async () => {
  await deployAndRevoke('api');
  const [{ id } = expect.unreachable()] = containersOf('api');
  const path = `containers/${id}/restart`;
  expect(await post(path, {}, user)).toMatch(/^403 .*api\/web uses pid=host/);
  expect(await post(path, { approvedNeeds: ['pid=host'] }, user)).toMatch(/^403 .*Only a mesh admin/);
  expect(await post(path, {})).toMatch(/^409 .*approval-required/);
  expect(await post(path, { approvedNeeds: 'pid=host' })).toMatch(/^400/);
  expect(await post(path, { approvedNeeds: ['pid=host'] })).toMatch(/^200/);
  expect(await approvalsOf('api')).toEqual(['pid=host']);
  await cli('team grant blue host-access --revoke --stop');
  expect(await approvalsOf('api')).toEqual([]);
});

it('asks in a terminal, also with --yes', async () => {
  const line = 'stack deploy asked --team blue --yes';
  const machine = { files: composeOf('pid: host'), isTty: true };
  expect(await fails(line, { ...machine, input: '\n' })).toMatch(
    /pid=host, without the grant.*\[y\/N\].*not approved/s,
  );
  expect(containersOf('asked')).toEqual([]);
  await cli(line, { ...machine, input: 'y\n' });
  expect(await approvalsOf('asked')).toEqual(['pid=host']);
  await cli('stack rm asked --purge --yes');
});

it('replaces a removed container after a revocation', async () => {
  await deployAndRevoke('heals');
  const [{ id } = expect.unreachable()] = containersOf('heals');
  await cli(`container rm ${id} --yes`, { user });
  await mesh.until('a replacement runs', () => containersOf('heals').some((each) => each.id !== id && each.ready));
});

it('does not roll a crashed app back to a version whose grant is gone', async () => {
  await cli('team grant blue host-access');
  await cli('deploy bait/web --image test:1 --pid host', { user });
  const { operationId = '' } = await mesh.run(1, { ...deployOf('web', 1), stack: 'bait' });
  await mesh.finished(1, operationId);
  expect(await cli('team grant blue host-access --revoke --stop')).not.toContain('bait');
  const { engine } = mesh.host(1);
  const running = engine.containers.find(
    ({ labels, state }) => state === 'running' && labels[labelKeys.stack] === 'bait',
  );
  engine.exit(running?.engineId ?? '', 1);
  await mesh.advance(10_000);
  expect(version('bait').spec.pid).toBeUndefined();
  expect(await cli('event ls --stack bait')).toContain('was not rolled back to v1');
});

it('starts nothing from the bin after a revocation, by an undelete or by a restore', async () => {
  await deployAndRevoke('tool', 'volumes: [data:/data]');
  await cli('backup create tool', { user });
  await cli('stack rm tool --yes', { user });
  for (const line of ['stack undelete tool --yes', 'restore tool --yes', 'restore tool --data-only --yes']) {
    expect(await fails(line, { user })).toContain('needs the grant host-access');
    expect(await fails(line)).toContain("--approve 'pid=host'");
  }
  expect(await cli('team grant blue host-access --revoke --stop')).toContain('stopping app tool/web');
  await mesh.until('the undeploy has ended', () => platform.app('tool', 'web')?.item.deployments.length === 0);
  await cli('stack undelete tool --yes', { user });
  await mesh.advance(10_000);
  expect(containersOf('tool')).toEqual([]);

  await cli('restore tool --yes --approve pid=host');
  expect([containersOf('tool').length, await approvalsOf('tool')]).toEqual([1, ['pid=host']]);
});

it('does not change the password of a database if it could not restart an app that uses it', async () => {
  watchContainers(mesh);
  await deployAndRevoke('client');
  await cli('db create client/db --engine redis --image redis:8', { user });
  await cli('team grant blue host-access');
  await cli('db link client/db client/web', { user });
  await cli('team grant blue host-access --revoke');
  expect(await fails('db rotate-password client/db --yes', { user })).toMatch(
    /^error: Not allowed: client\/web uses pid=host/,
  );
});

it('restores a harmless backup over an app whose grant was revoked', async () => {
  await cli('stack deploy safe --yes', {
    files: composeOf('volumes: [data:/data]', { top: 'volumes: { data: {} }' }),
    user,
  });
  await cli('backup create safe', { user });
  await deployAndRevoke('safe', 'volumes: [data:/data]');
  await cli('restore safe --yes', { user });
  expect(version('safe').spec.pid).toBeUndefined();
});

it('asks about the route of a deploy before the app changes, and gives port 80 a free port without a question', async () => {
  const deploy = 'deploy site/web --image test:1 --team blue --route bank.example:80';
  expect(await fails(deploy)).toContain("--approve 'domain=bank.example'");
  expect(platform.app('site', 'web')).toBeUndefined();
  await cli(`${deploy} --approve domain=bank.example`);
  expect(await approvalsOf('site')).toEqual(['domain=bank.example']);

  await cli('stack deploy open --team blue --yes', { files: composeOf('ports: ["80:80"]') });
  expect(platform.ingress.routes({ stack: 'open' })).toMatchObject([{ protocol: 'tcp' }]);
});
