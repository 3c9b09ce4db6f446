import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import {
  buildFilesOf,
  isTemporary,
  MiB,
  REPOSITORY,
  registryOf,
  SHARED_NAMESPACE,
  sidecarOf,
  specOf,
} from '../test-app.ts';
import { type Action, flags, rollsOut, sends, type Turn } from './action.ts';
import { deliverWebhook, FOUND_MS, keepWebhookSecret, POLL_MS } from './sources.ts';

const builds = { features: ['builds'] } as const;
const images = { features: ['images'] } as const;
const limits = { memoryBytes: 256 * MiB };

/** Returns a .tar.gz file. */
export async function archiveOf(files: Readonly<Record<string, string>>): Promise<Uint8Array> {
  const archive = pack();
  for (const [name, content] of Object.entries(files))
    archive.entry({ name: `./${name}`, mtime: new Date(0) }, content);
  archive.finalize();
  return gzipSync(await buffer(archive));
}

async function build(turn: Turn) {
  const found = turn.recent((await turn.client.list('listBuilds')).filter(({ stack }) => !isTemporary(stack)));
  return found && { ...found, params: { stack: found.stack, build: found.id } };
}

/** Picks an image that users have pushed or built. The test app stays, because every deploy needs it. */
async function image({ client, dice }: Turn) {
  const repositories = (await client.list('listRepositories')).filter(({ name }) => name !== REPOSITORY);
  const { name: repository } = dice.among('repository', repositories, ({ name }) => name) ?? {};
  if (repository === undefined) return;
  const found = dice.recent('image', await client.list('listImages', { params: { repository } }));
  return found && { repository, reference: found.tags[0] ?? found.digest };
}

/** Build definitions, uploaded builds and the registry. */
export const buildActions: Readonly<Record<string, Action>> = {
  'define-build': sends('putBuildDefinition', { ...builds, weight: 1.5, isOpening: true }, async (turn) => {
    const stack = (await turn.app(({ name }) => name === 'api'))?.stack ?? turn.stackName();
    const { run } = turn;
    const pollIntervalMs = turn.maybe('polls', POLL_MS, 0.5) ?? 0;
    const git = { url: run.world.gitUrlOf(`${stack}-api`), pollIntervalMs, buildLimits: limits };
    run.commit(`${stack}-api`, buildFilesOf(turn.release));
    const body = {
      git,
      recipe: { type: 'dockerfile' },
      repository: `${stack}/api`,
      deploy: { app: 'api' },
    } as const;
    return {
      command: `build set ${stack}/api --git ${git.url} --deploy api${flags({ poll: pollIntervalMs ? '10s' : 'none' })}`,
      request: { params: { stack, definition: 'api' }, body },
      ...rollsOut(stack, 'api'),
      takesMs: FOUND_MS,
    };
  }),
  'delete-build-definition': sends('deleteBuildDefinition', { ...builds, weight: 0.5 }, async (turn) => {
    const found = await turn.buildDefinition();
    return found && { command: `build rm ${found.path}`, request: { params: found.params } };
  }),
  'start-build': sends('startBuild', { ...builds, weight: 3 }, async (turn) => {
    const found = await turn.buildDefinition();
    return (
      found && {
        command: `build run ${found.path}`,
        request: { params: found.params, body: {} },
        ...rollsOut(found.stack, 'api'),
      }
    );
  }),
  'push-to-build': {
    ...builds,
    weight: 3,
    routes: ['deliverWebhook'],
    async choose(turn) {
      const { run, client, release } = turn;
      const found = await turn.buildDefinition();
      if (found === undefined) return;
      const { stack, params } = found;
      const { isEnabled = false, path = '' } = (await client.get('getBuildDefinition', { params }))?.webhook ?? {};
      const send = async () => {
        run.commit(`${stack}-api`, buildFilesOf(release));
        if (isEnabled) await deliverWebhook(turn, client, path);
        return { status: 200 };
      };
      return { command: `git push ${stack}-api main`, ...rollsOut(stack, 'api'), takesMs: FOUND_MS, send };
    },
  },
  'set-build-webhook': sends('setWebhook', { ...builds, weight: 1 }, async (turn) => {
    const found = await turn.buildDefinition();
    if (found === undefined) return;
    return {
      command: `stack webhook ${found.path}`,
      request: { params: { stack: found.stack }, body: { definition: found.params.definition, isEnabled: true } },
      after: (webhook) => keepWebhookSecret(turn, webhook),
    };
  }),
  'delete-build-webhook': sends('setWebhook', { ...builds, weight: 0.3 }, async (turn) => {
    const found = await turn.buildDefinition();
    return (
      found && {
        command: `stack webhook ${found.path} --disable`,
        request: { params: { stack: found.stack }, body: { definition: found.params.definition, isEnabled: false } },
      }
    );
  }),
  'cancel-build': sends('cancelBuild', { ...builds, weight: 1 }, async (turn) => {
    const found = await build(turn);
    return found && { command: `build cancel ${found.stack} ${found.id}`, request: { params: found.params } };
  }),
  'rerun-build': sends('rerunBuild', { ...builds, weight: 1 }, async (turn) => {
    const found = await build(turn);
    if (found === undefined) return;
    return {
      command: `build run ${found.stack} ${found.id}`,
      request: { params: found.params },
      ...rollsOut(found.stack, 'api'),
    };
  }),
  'build-upload': sends('buildUpload', { ...builds, weight: 1, alsoWrites: ['uploadBuildContext'] }, async (turn) => {
    const { name: stack } = (await turn.stack()) ?? {};
    if (stack === undefined) return;
    const upload = await archiveOf(buildFilesOf(turn.release));
    const { body: context } = await turn.client.send('uploadBuildContext', { params: { stack } }, { upload });
    if (context === undefined) return;
    const { ticket } = context as { readonly ticket: string };
    const body = {
      ticket,
      recipe: { type: 'dockerfile' },
      repository: `${stack}/tool`,
      tag: 'latest',
      limits,
    } as const;
    return { command: `build dir . --stack ${stack} --tag ${stack}/tool`, request: { params: { stack }, body } };
  }),

  'push-image': {
    ...images,
    weight: 3,
    isOpening: true,
    routes: [],
    async choose(turn) {
      const { run, dice } = turn;
      const namespace = (dice.fixed('shared') ? undefined : await turn.stack())?.name ?? SHARED_NAMESPACE;
      const repository = `${namespace}/tool`;
      const tag = dice.pick('tag', ['1', '1', '1', '2', 'v1', 'v2']);
      const variant = { name: turn.release.name };
      const key = `mesh image ${repository} ${tag}`;
      const changes = { sets: { [key]: 'exists', [`${key} digest`]: run.world.digestOf?.(variant) } };
      return {
        command: `docker push ${repository}:${tag}`,
        async send({ host, user }) {
          const noteResult = run.intent.note('docker push', {}, { changes });
          const isPushed = await run.world.pushImage(host, run.tokens.get(user) ?? '', repository, tag, variant);
          // A push that fails during a fault may have had its effect.
          const reply = { status: isPushed ? 200 : run.mesh.isHealthy ? 403 : 0 };
          noteResult(reply);
          return reply;
        },
      };
    },
  },
  'deploy-own-image': sends('deploy', { features: ['images', 'apps'], weight: 2 }, async (turn) => {
    const [app, found] = [await turn.app(({ name }) => name === 'api'), await image(turn)];
    if (app === undefined || found === undefined) return;
    const name = `${found.repository}${found.reference.includes(':') ? '@' : ':'}${found.reference}`;
    const effects = rollsOut(app.stack, app.name);
    if (!turn.dice.chance('as a sidecar'))
      return {
        command: `upgrade ${app.path} --image ${name}`,
        request: { params: app.params, body: { image: name } },
        ...effects,
      };
    const spec = { ...specOf(app.name, turn.release, turn.dice, turn.layout), sidecars: [sidecarOf('tool', name)] };
    return {
      command: `deploy ${app.path} --image ${spec.image} --sidecar 'tool ${name}'`,
      note: turn.release.name,
      request: { params: app.params, body: { spec } },
      ...effects,
    };
  }),
  'delete-image': sends('deleteImage', { ...images, weight: 1.5 }, async (turn) => {
    const params = await image(turn);
    return params && { command: `image rm ${params.repository}:${params.reference}`, request: { params } };
  }),
  'delete-repository': sends('deleteRepository', { ...images, weight: 0.7 }, async (turn) => {
    const { repository } = (await image(turn)) ?? {};
    return repository === undefined
      ? undefined
      : { command: `image rm ${repository} --all`, request: { params: { repository } } };
  }),
  'set-retention': sends('changeRepository', { ...images, weight: 0.7 }, async (turn) => {
    const { repository } = (await image(turn)) ?? {};
    if (repository === undefined) return;
    return {
      command: `image set ${repository} --keep-last 1`,
      request: { params: { repository }, body: { retention: { keepLast: 1 } } },
    };
  }),
  'set-immutable-tags': sends('changeRepository', { ...images, weight: 0.7 }, async (turn) => {
    const { repository } = (await image(turn)) ?? {};
    if (repository === undefined) return;
    return {
      command: `image set ${repository} --immutable-tags 'v*'`,
      request: { params: { repository }, body: { immutableTags: ['v*'] } },
    };
  }),
  'set-replication': sends(
    'changeRepository',
    { features: ['images', 'teams'], weight: 0.7 },
    async ({ run, client }) => {
      const repository = `${SHARED_NAMESPACE}/tool`;
      const team = (await client.list('listTeams')).find(({ owned }) =>
        owned.some(({ name }) => name === SHARED_NAMESPACE),
      );
      if (team === undefined || run.world.pushesTo === undefined || !run.mesh.isSettled) return;
      const url = registryOf(team.name);
      return {
        command: `image set ${repository} --replicate-to ${url}/tool`,
        request: { params: { repository }, body: { replication: { url, targetRepository: 'tool' } } },
      };
    },
  ),
  preheat: sends('preheatImage', { ...images, weight: 0.7 }, () => ({
    command: `image preheat ${REPOSITORY}:2`,
    request: { body: { image: `${REPOSITORY}:2` } },
  })),
  'verify-images': sends('verifyImages', { ...images, weight: 0.4, isForAdmins: true }, () => ({
    command: 'image verify',
    request: { body: {} },
  })),
  'collect-images': sends('collectImages', { ...images, weight: 1, isForAdmins: true }, () => ({
    command: 'image gc',
    request: { body: {} },
  })),
};
