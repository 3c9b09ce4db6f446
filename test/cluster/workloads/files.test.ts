import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Version, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { containersOf, deploy, deployed } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const path = '/etc/app/app.conf';
const secretPath = '/run/secrets/db';
const sha256 = (content: string) => createHash('sha256').update(content).digest('hex');
const DEADLINE_MS = 60_000;

describe('configuration files on real hosts', () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'g', hosts: 3 });
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
  });
  afterAll(() => cluster?.down());

  const hostOf = ({ hostName }: Container): RealHost => cluster.host(Number(hostName.slice(1)));

  /** Constrains the two replicas to h2 and h3. */
  const spec = (content: string): Partial<VersionSpec> => ({
    files: [{ path, content, mode: '0440', gid: 7 }],
    constraints: [{ label: 'host', op: 'in', values: ['h2', 'h3'] }],
  });
  const running = (host: RealHost) =>
    waitFor(
      'both replicas to run',
      async () => {
        const containers = await containersOf(host, 'team/web');
        return containers.length === 2 && containers.every(({ ready }) => ready) && containers;
      },
      DEADLINE_MS,
    );
  const inContainer = (container: Container, script: string) =>
    hostOf(container).exec('docker', 'exec', container.name, 'sh', '-c', script);
  /** Returns the host path of the mounted file. Hosts share this machine's disk, so the test can read it. */
  async function sourceOf(container: Container): Promise<string> {
    const { Mounts } = await hostOf(container).docker.getContainer(container.name).inspect();
    const found = Mounts.find(({ Destination }) => Destination === path)?.Source;
    if (found === undefined) throw new Error(`${container.name} has no file at ${path}`);
    return found;
  }
  const onHost = async (host: number): Promise<Container> => {
    const found = (await running(cluster.host(1))).find(({ hostName }) => hostName === `h${host}`);
    if (found === undefined) throw new Error(`no replica on h${host}`);
    return found;
  };

  it('are mounted read-only on every host, with their mode and owner', async () => {
    await deployed(cluster.host(1), 'team/web', { replicas: 2, spec: spec('one\n') });
    for (const container of await running(cluster.host(1))) {
      expect(await inContainer(container, `cat ${path}`)).toBe('one\n');
      expect(await inContainer(container, `ls -n ${path}`)).toMatch(/^-r--r----- +1 0 +7 +4 /);
      expect(await inContainer(container, `echo x >${path} 2>&1 || chmod 777 ${path} 2>&1 || true`)).toContain(
        'Read-only',
      );
      expect(readFileSync(await sourceOf(container), 'utf8')).toBe('one\n');
    }
  });

  it('create a new version when they change, and any member shows the diff', async () => {
    await deployed(cluster.host(2), 'team/web', { replicas: 2, spec: spec('two\n') });
    const contents = (await running(cluster.host(1))).map((container) => inContainer(container, `cat ${path}`));
    expect(await Promise.all(contents)).toEqual(['two\n', 'two\n']);
    const { body } = await cluster.host(3).api<Version>('GET', '/v1/stacks/team/apps/web/versions/2');
    expect(body.spec.files).toEqual([{ path, sha256: sha256('two\n'), sizeBytes: 4, mode: '0440', gid: 7 }]);
    const show = (...args: string[]) => runInCluster(cluster, 'h3', ['shoal', 'app', 'version', ...args]);
    expect(await show('diff', 'team/web', '1', '2')).toMatchObject({
      exitCode: 0,
      out: expect.stringContaining('    -one\n    +two\n'),
    });
    expect(await show('show', 'team/web', '1', '--file', path)).toMatchObject({ exitCode: 0, out: 'one\n' });
  });

  it('can be a directory with a large binary file, which is one mount', async () => {
    const local = mkdtempSync(join(tmpdir(), 'shoal-directory-'));
    onTestFinished(() => rmSync(local, { recursive: true }));
    const large = randomBytes(1024 ** 2);
    mkdirSync(join(local, 'a/b'), { recursive: true });
    writeFileSync(join(local, 'large'), large);
    writeFileSync(join(local, 'run'), '#!/bin/sh\nls /etc/app/a/b | wc -l\n', { mode: 0o700 });
    for (let index = 0; index < 200; index++) writeFileSync(join(local, `a/b/${index}`), String(index));
    await deployed(cluster.host(1), 'team/tree', { spec: { user: '1000' } });
    const flags = ['--from', 'latest', '--config-file', `${local}:/etc/app`];
    expect(await runInCluster(cluster, 'h2', ['shoal', 'deploy', 'team/tree', ...flags])).toMatchObject({
      exitCode: 0,
    });
    const container = await waitFor(
      'the new replica',
      async () =>
        (await containersOf(cluster.host(1), 'team/tree')).find(({ version, ready }) => version === 2 && ready),
      DEADLINE_MS,
    );
    expect((await inContainer(container, '/etc/app/run')).trim()).toBe('200');
    expect(await inContainer(container, 'wc -c </etc/app/large')).toContain(String(large.length));
    const { Mounts } = await hostOf(container).docker.getContainer(container.name).inspect();
    const mounts = Mounts.filter(({ Destination }) => Destination.startsWith('/etc/app'));
    expect(mounts).toMatchObject([{ Destination: '/etc/app', RW: false }]);
    expect(large.equals(readFileSync(`${mounts[0]?.Source}/large`))).toBe(true);
    await cluster.host(1).api('DELETE', '/v1/stacks/team/apps/tree');
  });

  it('can be secrets, which are mounted from memory and roll their app when they change', async () => {
    const shoal = (input: string, ...args: string[]) => runInCluster(cluster, 'h1', ['shoal', ...args], input);
    expect(await shoal('old-horse', 'secret', 'set', 'team/db')).toMatchObject({ exitCode: 0 });
    const flags = ['--secret', 'db,uid=7,mode=0400', '--secret', 'db,env=DB', '--read-only', '--tmpfs', '/run'];
    expect(await shoal('', 'deploy', 'team/web', '--from', 'latest', ...flags)).toMatchObject({ exitCode: 0 });
    expect(await shoal('new-horse', 'secret', 'set', 'team/db', '--restart')).toMatchObject({ exitCode: 0 });
    for (const container of await running(cluster.host(1))) {
      expect(await inContainer(container, `cat ${secretPath}; echo " $DB"`)).toBe('new-horse new-horse\n');
      expect(await inContainer(container, `ls -n ${secretPath}`)).toMatch(/^-r-------- +1 7 +0 /);
      expect(await inContainer(container, 'cat /proc/mounts')).toContain(`${secretPath} tmpfs ro`);
      const { Config, Mounts } = await hostOf(container).docker.getContainer(container.name).inspect();
      expect(JSON.stringify([Config.Labels, Mounts]) + (await hostOf(container).logs('agent'))).not.toContain('-horse');
    }
    expect((await shoal('', 'secret', 'rm', 'team/db', '--yes')).err).toContain('is used by 1 app: web');
  });

  it('are left out of a committed image, as are secrets', async () => {
    const saved = await shoal('container', 'commit', (await onHost(2)).name, 'team/saved:1');
    expect(saved).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^sha256:/) });
    const script = `env; cat ${path}`;
    const run = await shoal('run', 'team/saved', '-i', 'team/saved:1', '-m', '32m', '--', 'sh', '-c', script);
    expect(run).toMatchObject({ exitCode: 0, out: expect.stringContaining('VERSION=1') });
    expect(run.out).not.toMatch(/horse|^two/m);
  });

  it('can be copied with shoal container cp through another host, also to a tmpfs', async () => {
    const container = await onHost(2);
    expect(await shoal('container', 'cp', `${container.name}:${path}`, '/run/copied')).toMatchObject({ exitCode: 0 });
    expect(await shoal('container', 'cp', '/run/copied', `${container.name}:/run`)).toMatchObject({ exitCode: 0 });
    expect(await inContainer(container, 'cat /run/copied')).toBe('two\n');
  });

  it('are restored at the next container restart if they were modified on disk', async () => {
    const container = await onHost(2);
    const source = await sourceOf(container);
    writeFileSync(source, 'hacked');
    const power = `/v1/containers/${container.id}/restart`;
    expect((await cluster.host(3).api('POST', power)).status).toBe(200);
    await waitFor(
      'the right content',
      async () => (await inContainer(await onHost(2), `cat ${path}`).catch(() => '')) === 'two\n',
      DEADLINE_MS,
    );
    expect(readFileSync(source, 'utf8')).toBe('two\n');
  });

  const shoal = (...args: string[]) => runInCluster(cluster, 'h1', ['shoal', ...args]);
  const inSidecar = (script: string) => shoal('exec', '-c', 'applog', 'team/side', '--', 'sh', '-c', script);
  const fromSidecar = 'wget -qO- 127.0.0.1:8080; cat /run/secrets/key';

  it('are shared through scratch volumes with sidecars and init containers, which also share the network', async () => {
    const { image } = await onHost(2);
    await cluster.host(1).api('PUT', '/v1/stacks/team/secrets/key', { body: { value: 'hunter2' } });
    const result = await shoal(
      'deploy',
      'team/side',
      '--image',
      image,
      '--constraint',
      'host==h2',
      '--user',
      '1000',
      '--scratch',
      'www:/site:ro',
      '--scratch',
      'logs:/var/log/app',
      '--health-http',
      '8080/',
      '--init-container',
      `page --scratch www:/out ${image} sh -c 'echo run >>/out/index.html'`,
      '--sidecar',
      `applog --scratch logs:/logs:ro --secret key ${image} tail -F /logs/app.log`,
      '--',
      'sh',
      '-c',
      'exec httpd -f -vv -p 8080 -h /site 2>>/var/log/app/app.log',
    );
    expect(result).toMatchObject({ exitCode: 0 });
    expect((await inSidecar(fromSidecar)).out).toBe('run\nhunter2');
    // NET_RAW, with which it could forge the replica's address, is bit 13.
    expect(Number.parseInt((await inSidecar('grep CapBnd /proc/1/status')).out.slice(-5), 16) & 0x2000).toBe(0);
    const isShipped = async () => (await shoal('logs', 'team/side', '-c', 'applog')).out.includes('response:200');
    await waitFor("the app's log file", isShipped, DEADLINE_MS);
  });

  it('are present after a power cut, even if the disk lost them', async () => {
    const [second, third] = [await onHost(2), await onHost(3)];
    const sources = [await sourceOf(second), await sourceOf(third)];
    // Disable replacement, so that the containers stay on their hosts even if those boot slowly.
    const waits = { onHostLoss: { replace: 'never', afterMs: 0 } };
    expect((await cluster.host(1).api('PUT', '/v1/stacks/team/apps/web', { body: waits })).status).toBe(200);
    expect((await cluster.host(1).api('PUT', '/v1/stacks/team/apps/side', { body: waits })).status).toBe(200);
    await cluster.script('off', 'h2');
    await cluster.script('off', 'h3');
    rmSync(sources[1] ?? '');
    await cluster.script('on', 'h2');
    await cluster.script('on', 'h3');
    for (const before of [second, third]) {
      const read = async () => {
        const container = await onHost(Number(before.hostName.slice(1)));
        return (await inContainer(container, `cat ${path}`).catch(() => '')) === 'two\n' && container;
      };
      expect((await waitFor('the content after the power cut', read, DEADLINE_MS)).id).toBe(before.id);
      expect(await inContainer(before, `cat ${secretPath}`)).toBe('new-horse');
    }
  });

  it('stay in scratch volumes after the power cut, which reruns init containers, and go with the replica', async () => {
    const isBack = async () => /^(run\n){2,}hunter2$/.test((await inSidecar(fromSidecar)).out);
    await waitFor('the replica to start again', isBack, DEADLINE_MS);
    await cluster.host(1).api('DELETE', '/v1/stacks/team/apps/side');
    const isGone = async () => (await cluster.host(2).docker.listVolumes()).Volumes.length === 0;
    await waitFor('the scratch volumes to be removed', isGone, DEADLINE_MS);
  });

  it('fail the deploy with a clear error if their path is a directory in the image', async () => {
    const spec = { files: [{ path: '/etc', content: '' }] };
    const { state, problem } = await deploy(cluster.host(1), 'team/wrong', { spec });
    expect([state, problem?.code]).toEqual(['failed', 'create-failed']);
    expect(problem?.detail).toMatch(/cannot mount at \/etc: not a directory/);
  });

  it('are deleted everywhere after a failed first deploy, but kept with the version of a failed upgrade', async () => {
    const bad = (content: string) => ({ ...spec(content), command: ['sh', '-c', 'exit 1'] });
    const contentOf = (app: string, content: string) => `/v1/stacks/team/apps/${app}/files/${sha256(content)}`;
    expect((await deploy(cluster.host(1), 'team/never', { spec: bad('never\n') })).state).toBe('failed');
    expect((await deploy(cluster.host(1), 'team/web', { replicas: 2, spec: bad('bad\n') })).state).toBe('failed');
    for (const host of cluster.hosts) {
      const gone = async () => (await host.api('GET', contentOf('never', 'never\n'))).status === 404;
      await waitFor('the content to be gone', gone, DEADLINE_MS);
      expect((await host.api('GET', contentOf('web', 'bad\n'))).status).toBe(200);
    }
  });

  it('are removed from disk with the last container that uses them', async () => {
    await running(cluster.host(1));
    const source = await sourceOf(await onHost(2));
    expect(existsSync(source)).toBe(true);
    expect((await cluster.host(1).api('DELETE', '/v1/stacks/team/apps/web')).status).toBe(202);
    await waitFor('the file to be gone', async () => !existsSync(source), DEADLINE_MS);
  });
});
