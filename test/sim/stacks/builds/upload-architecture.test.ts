import { expect, it } from 'vitest';
import { startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, attempt } = await startStackCli(2);

it('builds an uploaded directory once for each architecture that its services run on', async () => {
  mesh.host(2).machine.known.arch = 'arm64';
  await mesh.stopAgent(2);
  await mesh.restart(2);
  await mesh.advance(10_000);
  const on = (host: string) => `{ build: ., deploy: { placement: { constraints: [node.hostname == ${host}] } } }`;
  const compose = `services: { api: ${on('h1')}, edge: ${on('h2')}, worker: ${on('h2')} }`;
  await attempt('up shop --detach', { files: { 'compose.yaml': compose, Dockerfile: 'FROM scratch\nCOPY . /\n' } });
  const builds = mesh.host(1).platform.builds.list('shop');
  expect(builds.map(({ repository, state, attempts }) => `${repository} ${state} ${attempts[0]?.arch}`).sort()).toEqual(
    ['shop/api succeeded amd64', 'shop/edge succeeded arm64'],
  );
});
