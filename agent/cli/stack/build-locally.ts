import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { relative, resolve } from 'node:path';
import type { Build } from '../../../protocol/compose/map-project.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { isLoopbackHost } from '../../../protocol/foundation/localhost.ts';
import { CliError, usageError } from '../cli-error.ts';
import { hostSettings } from '../client/host-settings.ts';
import { detectDirectory, ignoreRulesOf, needsDetection } from '../local-source.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { runProgram } from './run-program.ts';

/** The default port of `SHOAL_REGISTRY_TLS_LISTEN`. */
const TLS_PORT = 5_443;
/** Variables that would configure the Docker client, or a program that it starts. */
const CLIENT_VARIABLE =
  /^(DOCKER|BUILDX|BUILDKIT|LD|DYLD|GIT|XDG|OTEL|BASH|SSL_CERT)_|^(PATH|HOME|ENV|TMPDIR|GODEBUG|SSH_ASKPASS|SSH_AUTH_SOCK)$|_PROXY$/i;

/** Builds an image with this machine's Docker and pushes it to the mesh. Returns its digest. */
export async function buildLocally(
  session: Session,
  build: Build,
  tag: string,
  givenRegistry: string | undefined,
): Promise<string> {
  const stored = build.secrets?.find(({ valueBase64 }) => valueBase64 === undefined);
  if (stored)
    throw usageError(
      printableLine(
        `the secret ${stored.id} of ${build.service} is stored on the mesh, so this machine's Docker cannot get it`,
      ),
      'build on the mesh, or give the secret a variable or a file of this machine',
    );
  const registry = givenRegistry ?? (await defaultRegistry(session));
  const name = `${registry}/${build.image}:${tag}`;
  await logIn(session, registry);
  const { context, secrets: _, ...settings } = build;
  const isGenerated = context.startsWith('/') && needsDetection(context, { ...settings, type: 'dockerfile' });
  await (isGenerated ? buildGenerated : buildImage)(session, build, name);
  return pushImage(session, name, registry);
}

/** Pushes an image of the local engine to the mesh as `REPOSITORY:TAG`. Returns its digest. */
export async function pushLocalImage(
  session: Session,
  imageId: string,
  reference: string,
  socket: string,
): Promise<string> {
  const registry = await defaultRegistry(session);
  const name = `${registry}/${reference}`;
  // The login must not stay in the user's own configuration.
  await using config = await mkdtempDisposable(resolve(tmpdir(), 'shoal-docker-'));
  const env = { DOCKER_CONFIG: config.path, DOCKER_HOST: `unix://${socket}` };
  await logIn(session, registry, env);
  await runProgram(session, 'docker', ['tag', '--', imageId, name], {
    failure: `cannot tag the image of ${reference}`,
    env,
  });
  return await pushImage(session, name, registry, env);
}

/** Returns the registry of the member that serves the API. */
async function defaultRegistry(session: Session): Promise<string> {
  const { env } = session.io;
  if (env.SHOAL_REGISTRY) return env.SHOAL_REGISTRY;
  const { hostname } = (await session.api()).transport.member();
  if (!isLoopbackHost(hostname)) return `${hostname}:${TLS_PORT}`;
  const { SHOAL_REGISTRY_LISTEN: listen = '127.0.0.1:5000' } = hostSettings(env);
  return listen === 'off' ? `${hostname}:${TLS_PORT}` : listen;
}

/** Logs Docker in with the CLI's token. The token goes only to the host that already receives it for the API. */
async function logIn(session: Session, registry: string, env = {}): Promise<void> {
  const { transport } = await session.api();
  const hosts = [transport.member().hostname, registry.replace(/:\d+$/, '')];
  if (hosts[0] !== hosts[1] && !hosts.every(isLoopbackHost)) return;
  await runProgram(session, 'docker', ['login', '--username=shoal', '--password-stdin', '--', registry], {
    failure: `cannot log in to the mesh's registry at ${registry}`,
    next: `make sure that Docker reaches it and trusts its certificate (/etc/docker/certs.d/${registry}/ca.crt), or set SHOAL_REGISTRY to its HOST:PORT`,
    input: transport.target.token,
    env,
  });
}

async function buildGenerated(session: Session, build: Build, tag: string): Promise<void> {
  const { context, args, secrets = [] } = build;
  const detection = await detectDirectory(context, { type: 'detect', args, secrets: secrets.map(({ id }) => id) });
  for (const line of detection.dockerfile.split('\n')) session.info(printableLine(line));
  await using temporary = await mkdtempDisposable(resolve(tmpdir(), 'shoal-build-'));
  const dockerfile = resolve(temporary.path, 'Dockerfile');
  await writeFile(dockerfile, detection.dockerfile);
  // Only BuildKit reads the ignore file beside a Dockerfile.
  const secretPaths = secrets.flatMap(({ file }) => (file ? relative(context, file) : []));
  await writeFile(`${dockerfile}.dockerignore`, [ignoreRulesOf(context), ...secretPaths].join('\n'));
  await buildImage(session, { ...build, dockerfile }, tag, { DOCKER_BUILDKIT: '1' });
}

async function buildImage(session: Session, build: Build, tag: string, clientEnv = {}): Promise<void> {
  // Attestations contain the time of the build, so even a fully cached build would get a new digest.
  const env: Record<string, string> = { ...clientEnv, BUILDX_NO_DEFAULT_ATTESTATIONS: '1' };
  const flags = [`--tag=${tag}`, ...buildFlags(build)];
  for (const [name, value] of Object.entries(build.args)) {
    // Values can be secret, so they go in the environment, which other users cannot read.
    if (!CLIENT_VARIABLE.test(name)) env[name] = value;
    flags.push(CLIENT_VARIABLE.test(name) ? `--build-arg=${name}=${value}` : `--build-arg=${name}`);
  }
  for (const [index, { id, file, valueBase64 = '' }] of (build.secrets ?? []).entries()) {
    const variable = `SHOAL_BUILD_SECRET_${index}`;
    env.DOCKER_BUILDKIT = '1';
    if (!file) env[variable] = Buffer.from(valueBase64, 'base64').toString();
    // The flag's value is a line of CSV.
    flags.push(`--secret=id=${id},${file ? `"src=${file.replaceAll('"', '""')}"` : `env=${variable}`}`);
  }
  session.info(`building ${build.service}`);
  await runProgram(session, 'docker', ['build', ...flags, '--', build.context], {
    failure: `cannot build service ${build.service}`,
    env,
    input: build.dockerfileInline,
    isVerbose: true,
  });
}

function buildFlags({ context, dockerfile, ...build }: Build): string[] {
  // Compose resolves the Dockerfile against the context, and Docker against the working directory.
  const file = dockerfile !== undefined && context.startsWith('/') ? resolve(context, dockerfile) : dockerfile;
  const values = {
    file: build.dockerfileInline === undefined ? file : '-',
    target: build.target,
    label: Object.entries(build.labels ?? {}).map((pair) => pair.join('=')),
    network: build.network,
    platform: build.platform,
    pull: build.pull,
    'no-cache': build.noCache,
    'add-host': build.extraHosts,
    'cache-from': build.cacheFrom,
    'shm-size': build.shmSizeBytes,
  };
  return Object.entries(values).flatMap(([flag, value = []]) => [value].flat().map((each) => `--${flag}=${each}`));
}

/** Returns the digest of the pushed image. */
async function pushImage(session: Session, tag: string, registry: string, env = {}): Promise<string> {
  session.info(`pushing ${tag}`);
  const output = await runProgram(session, 'docker', ['push', '--', tag], {
    failure: `cannot push to the mesh's registry at ${registry}`,
    next: 'if this machine is not a member: let Docker trust the CA (shoal login shows how), and run docker login HOST:5443 with an API token as the password',
    env,
  });
  const digest = /digest: (sha256:[0-9a-f]{64})/.exec(output)?.[1];
  if (digest === undefined) throw new CliError(exitCodes.failed, `docker push did not report the digest of ${tag}`);
  return digest;
}
