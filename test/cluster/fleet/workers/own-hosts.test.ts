/** @module-tag long */
import { closeSync, globSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readMeshKey } from '../../../../agent/daemon/data-dir.ts';
import { agentPid } from '../../../../scripts/bench/lib/agent-process.ts';
import { BackupServers } from '../../../framework/backup-servers.ts';
import { RealCluster, runInCluster } from '../../../framework/real-cluster.ts';
import type { RealHost } from '../../../framework/real-host.ts';
import { waitFor } from '../../../framework/wait.ts';

const MARKER = 'marker-of-the-other-team';
const OWN_SECRET = 'value-of-the-own-team';
const SERVER = `sh -c 'echo started; trap exit TERM; httpd -f -h /host -p 80 & wait'`;
const TRAIN = `shoal deploy ml/train --cluster lab --image data/app:1 --memory 32m -v /etc:/host:ro -v state:/state -p 81:80 --secret key`;

/** Yields the writable memory of a process, without the parts that it has only reserved. */
function* memoryOf(pid: number): Generator<Buffer> {
  const file = openSync(`/proc/${pid}/mem`, 'r');
  const regions = readFileSync(`/proc/${pid}/smaps`, 'utf8').matchAll(/^(\w+)-(\w+) rw.*\n(?:.*\n)*?Rss: +(\d+)/gm);
  for (const [, start, end, residentKiB] of regions) {
    if (residentKiB === '0') continue;
    const bytes = Buffer.alloc(Number(`0x${end}`) - Number(`0x${start}`));
    readSync(file, bytes, 0, bytes.length, BigInt(`0x${start}`));
    yield bytes;
  }
  closeSync(file);
}

/** h1 is the mesh. The team data adds h2 as its own host, gpu1. */
describe("a team's own host", { timeout: 300_000 }, () => {
  let cluster: RealCluster;
  let servers: BackupServers;
  let passphrase: string;
  const attempt = (script: string, host = 'h1') =>
    runInCluster(cluster, host, ['bash', '-ec', `cd ${servers.folder}; ${script}`]);
  async function run(script: string, host = 'h1'): Promise<string> {
    const { exitCode, out, err } = await attempt(script, host);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out;
  }
  const asTeam = (script: string) => `export SHOAL_TOKEN_FILE=$PWD/team.token; ${script}`;

  /** Returns the names of the secrets that are in an agent's data directory or memory: raw, in hex or in base64. */
  function search(host: RealHost, secrets: Readonly<Record<string, Buffer>>): string[] {
    const pid = agentPid(host);
    const forms = (secret: Buffer) => [secret, secret.toString('hex'), secret.toString('base64').slice(0, 20)];
    const found = new Set<string>();
    // A running agent would unmap memory and replace files during the search.
    process.kill(pid, 'SIGSTOP');
    using resuming = new DisposableStack();
    resuming.defer(() => process.kill(pid, 'SIGCONT'));
    const paths = globSync(`${cluster.dataDirOf(host)}/**`).filter((path) => statSync(path).isFile());
    for (const parts of [paths.values().map((path) => readFileSync(path)), memoryOf(pid)])
      for (const bytes of parts)
        for (const [name, secret] of Object.entries(secrets))
          if (forms(secret).some((form) => bytes.includes(form))) found.add(name);
    return [...found];
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'o', hosts: 2, workers: ['h2'] });
    servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    const sftp = await servers.sftp('sftp');
    passphrase = sftp.passphrase;
    await writeFile(join(servers.folder, 'pass'), passphrase);
    await cluster.host(2).stop('agent');
    await rm(cluster.dataDirOf(cluster.host(2)), { recursive: true });
    await run(`shoal host rm h2 --force --yes
      shoal backup target set nas --address ${sftp.address} --ssh-key-file key --host-key "$(cat host.pub)" --passphrase-file pass --yes
      shoal team set data; shoal host cluster set lab --team data
      shoal token create lead --type robot --team data --role admin -o team.token
      docker tag shoal-test:1 127.0.0.1:5000/data/app:1; docker push -q 127.0.0.1:5000/data/app:1
      printf ${MARKER} | shoal secret set bank/key
      shoal deploy bank/vault --image shoal-test:1 --memory 32m --secret key -e MARKER=${MARKER} --allow-workers`);
  }, 600_000);
  afterAll(async () => {
    await servers?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  it("joins with the team's token once the team has the grant", async () => {
    const create = asTeam('shoal token create gpu1 --type join --worker --cluster lab -o join.token');
    expect((await attempt(create)).err).toContain('needs the grant own-hosts');
    await run(`shoal team grant data own-hosts --cluster lab; ${create}`);
    await run('shoal agent join --token-file join.token --name h1 --data-dir $SHOAL_DATA_DIR', 'h2');
    await cluster.host(2).start('agent');
    await waitFor('gpu1', async () =>
      /gpu1 +worker of data +healthy .* 0B\/2G/.test(await run(asTeam('shoal host ls'))),
    );
  });

  it('runs an app with host options and no other grant, with logs, shells, files and ports', async () => {
    await run(asTeam(`printf ${OWN_SECRET} | shoal secret set ml/key; ${TRAIN} -- ${SERVER}`));
    await run(asTeam(`${TRAIN} -e AGAIN=1 -- ${SERVER}`));
    await cluster.script('restart', 'h2', 'agent');
    const secret = asTeam('shoal exec ml/train -- cat /run/secrets/key');
    await waitFor('a shell', async () => (await attempt(secret)).out === OWN_SECRET);
    expect(await run(asTeam('shoal logs ml/train'))).toContain('started');
    await run(asTeam('echo copied >file; shoal container cp file ml/train:/state/file'));
    expect(await run(asTeam('shoal exec ml/train -- cat /state/file'))).toBe('copied\n');
    const get = 'curl -sf --noproxy "*" --retry 20 --retry-connrefused --retry-delay 1 127.0.0.1:9999/passwd';
    expect(await run(asTeam(`shoal container port-forward ml/train 9999:80 & trap "kill $!" EXIT; ${get}`))).toContain(
      'root:',
    );
    expect(await run(asTeam('shoal run ml/job --cluster lab --image data/app:1 -- echo output'))).toContain('output');
    expect((await attempt(asTeam('shoal deploy ml/other --image data/app:1 -v /etc:/host:ro'))).err).toContain(
      'needs the grant',
    );
  });

  it('has no secret of the mesh or of another team on its disk or in its memory, even after a backup', async () => {
    await run('shoal backup create --to mesh --to nas');
    const [h1, h2] = [cluster.host(1), cluster.host(2)];
    const meshKey = Buffer.from((await readMeshKey(cluster.dataDirOf(h1))) ?? []);
    const secrets = { marker: Buffer.from(MARKER), passphrase: Buffer.from(passphrase), meshKey };
    expect(search(h2, secrets)).toEqual([]);
    expect(search(h1, secrets)).toEqual(expect.arrayContaining(['marker', 'meshKey']));
    expect(await run('shoal audit ls --actor worker:gpu1 --json')).not.toContain('denied');
  });

  it('ends the shell of a revoked token', async () => {
    const hasShell = async () =>
      (await run('docker top $(docker ps -qf label=shoal.app=train)', 'h2')).includes('sleep 600');
    await waitFor('the worker', async () => (await attempt('shoal exec ml/train -- true')).exitCode === 0);
    const shell = attempt(asTeam('shoal exec ml/train -- sleep 600'));
    await waitFor('the shell', hasShell);
    const tokens: { id: string; name: string }[] = JSON.parse(await run('shoal token ls --type robot --json'));
    const id = tokens.find(({ name }) => name === 'lead')?.id;
    await run(`shoal token rm ${id} --type robot --yes`);
    expect((await shell).exitCode).not.toBe(0);
    await waitFor('its end', async () => !(await hasShell()));
  });
});
