/** @module-tag long */
import { expect, it } from 'vitest';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { SmtpServer } from '../../framework/smtp-server.ts';
import { waitFor } from '../../framework/wait.ts';

/** Prints the method, path, sender and body of each request. */
const RECEIVER = `require('node:http').createServer(async (q, r) => {
  console.log(q.method, q.url, q.socket.remoteAddress, await require('node:stream/consumers').text(q)); r.end();
}).listen(5580, '0.0.0.0', () => console.log('ready'));`;

it('sends e-mail, invitations, webhooks and a heartbeat from real hosts, also after one is lost', async () => {
  await using cleanup = new AsyncDisposableStack();
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'n', hosts: 2 }), (each) => each.down());
  const [h1, h2] = [cluster.host(1), cluster.host(2)];
  const smtp = cleanup.use(await SmtpServer.start({ pid: await cluster.script('pid', 'h1'), ip: h1.ip }));
  let requests = '';
  (await h1.spawnInNetwork(process.execPath, '-e', RECEIVER)).stdout.on('data', (chunk) => {
    requests += chunk;
  });
  await waitFor('the receiver', () => requests.includes('ready'));
  async function shoal(line: string, input = '', isSuccess = true, host = 'h2'): Promise<string> {
    const { exitCode, out, err } = await runInCluster(cluster, host, ['sh', '-c', `shoal ${line}`], input);
    expect(exitCode === 0, `${line}\n${out}${err}`).toBe(isSuccess);
    return out + err;
  }
  const mailAbout = (text: string) =>
    waitFor(`an e-mail about ${text}`, () => smtp.mails.find((each) => each.text.includes(text)), 180_000);

  const { port, username, password, caPem } = smtp.settings;
  const setSmtp = `setting set smtp --host ${h1.ip} --port ${port} --from shoal@example.com --username ${username} --password-file -`;
  await shoal(setSmtp, password);
  expect(await shoal('setting test smtp --to ann@example.com', '', false)).toContain('--ca-file');
  await runInCluster(cluster, 'h2', ['tee', '/run/smtp-ca.pem'], caPem);
  await shoal(`${setSmtp} --ca-file /run/smtp-ca.pem`, password);
  expect(await shoal('setting show smtp')).toMatch(/Private CA +set/);
  await shoal('notify set mail --to ann@example.com --to unknown@example.com');
  expect(await shoal('notify test mail', '', false)).toContain('refused unknown@example.com');
  expect(await mailAbout('Test message')).toMatchObject({ to: ['ann@example.com'], isEncrypted: true });
  await shoal('notify set mail --to ann@example.com');

  const { link } = JSON.parse(await shoal('user invite --email bob@example.com --json 2>/dev/null'));
  await mailAbout(link.slice(link.indexOf('#')));
  const refused = await shoal('user invite --email unknown@example.com', '', false);
  expect(refused).toMatch(/#\/invite\/[\s\S]*not sent to unknown@example.com/);

  await shoal('team set blue');
  await shoal('notify set chat --team blue --format discord --url-file -', `http://${h1.ip}:5580/chat`);
  await shoal('notify test chat --team blue');
  await waitFor('the message', () => requests.includes('POST /chat?wait=true'));
  expect(await shoal('notify ls')).toMatch(/chat +blue +discord/);

  await shoal('setting set heartbeat --interval 10s --url-file -', `http://${h1.ip}:5580/ping`);
  const sender = await waitFor('a heartbeat', () => /GET \/ping (\S+)/.exec(requests)?.[1]);
  const [lost, survivor] = sender === h1.ip ? [h1, h2] : [h2, h1];
  await lost.stop('agent', 'KILL');
  await waitFor('a heartbeat from the other host', () => requests.includes(`GET /ping ${survivor.ip}`));
  expect((await mailAbout('host.agent-down')).text).toContain(lost.name);
  await lost.start('agent');
  await waitFor('the restarted agent to send', () => shoal('notify test mail', '', true, lost.name));
}, 420_000);
