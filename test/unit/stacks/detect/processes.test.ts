// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles
import { describe, expect, it } from 'vitest';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../../protocol/compose/map-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';
import { exposedPort } from '../../../../protocol/detect/exposed-port.ts';
import { generateCompose } from '../../../../protocol/detect/generate-compose.ts';
import { type Files, treeOf } from './sources.ts';

it.each([
  ['FROM a\nexpose 53/udp 22 \\\n 3000/tcp 9090', 3_000],
  ['FROM a\nARG P=5000\nENV PORT $P\nEXPOSE ${PORT}', 5_000],
  ['FROM a AS base\nEXPOSE 81\nFROM a AS dev\nEXPOSE 82\nFROM base', 81],
  ['FROM node\nEXPOSE 3000\nFROM nginx:alpine', 80],
  ['FROM a\nCMD ["uvicorn", "--port", "8001"]', 8_001],
  ['FROM a\n# EXPOSE 80', undefined],
])('the port of %j is %s', (dockerfile, port) => expect(exposedPort(dockerfile)).toBe(port));

describe('a generated Compose file', () => {
  async function servicesOf(source: Files, variables = {}) {
    const files = memoryFiles({ 'compose.yaml': await generateCompose(treeOf(source)), '.env': 'KEY=1' });
    return loadProject({ files, variables, workingDirectory: '/project', composeFiles: [] }).project?.model.services;
  }

  it('runs each process of the Procfile with the variables', async () => {
    const Procfile =
      '# Processes\r\nmail_queue: python q.py "$KEY: #"\r\nweb: python app.py\r\nrelease: migrate $KEY\r\n';
    expect(await servicesOf({ 'app.py': '', Procfile })).toMatchObject({
      web: { environment: { PORT: '8000', KEY: '1' }, 'x-shoal': { routes: ['8000'], releaseCommand: 'migrate $KEY' } },
      'mail-queue': { entrypoint: ['/bin/sh', '-c', 'exec python q.py "$KEY: #"'], environment: { KEY: '1' } },
    });
  });

  it("passes only a front end's public variables to the build", async () => {
    const compose = await generateCompose(treeOf({ 'package.json': {}, 'server.js': '' }));
    const files = memoryFiles({ 'compose.yaml': compose, '.env': 'KEY=1\nVITE_API=/api' });
    const { project } = loadProject({ files, variables: {}, workingDirectory: '/project', composeFiles: [] });
    const { builds } = mapProject(project ?? expect.fail('not loaded'), { stack: 'shop', files, routes: [] });
    expect(builds.map(({ args }) => args)).toEqual([{ VITE_API: '/api' }]);
  });

  it.each([
    ['ENTRYPOINT ["/rails/bin/start"]', 'command'],
    ['COPY bin/start /usr/bin/\nENTRYPOINT ["tini", "--", "start"]', 'command'],
    ['ENTRYPOINT ["/sbin/tini", "--"]', 'command'],
    ['ENTRYPOINT ["/rails/bin/serve"]', 'entrypoint'],
    ['ENTRYPOINT ["node", "../../server.js"]', 'entrypoint'],
    ['ENTRYPOINT bin/start', 'entrypoint'],
    ['ENTRYPOINT ["bin/start"]\nFROM b', 'entrypoint'],
  ])("with %j, a worker's command is its %s", async (lines, key) => {
    const scripts = { 'bin/start': 'prepare\nexec "${@}"\n', 'bin/serve': 'exec server "$@"\n' };
    const services = await servicesOf({ ...scripts, Dockerfile: `FROM a\n${lines}`, Procfile: 'worker: work hard' });
    expect(services).toMatchObject({ worker: { [key]: ['work', 'hard'] } });
  });

  it('has no web service for a bot', async () => {
    expect(await servicesOf({ 'main.py': '', Procfile: 'bot: python main.py' })).toEqual({ bot: expect.anything() });
  });

  it.each([
    [{}, '81'],
    [{ PORT: '82' }, '82'],
  ])("routes to a Dockerfile's port with the variables %j", async (variables, port) => {
    expect(await servicesOf({ Dockerfile: 'FROM a\nEXPOSE 81' }, variables)).toMatchObject({
      web: { environment: { PORT: port }, 'x-shoal': { routes: [port] } },
    });
  });
});
