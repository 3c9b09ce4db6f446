import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, vi } from 'vitest';
import { createApi } from '../../agent/daemon/api.ts';
import type { Actor } from '../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import { hashedName } from '../../protocol/compose/mapping/names.ts';
import type { StackRequest } from '../../protocol/schemas/stacks/stack.ts';
import { asAdmin, push, testImage } from '../sim/images/registry/image-scenario.ts';
import { shoal } from '../unit/cli/io-fake.ts';
import { MemoryMesh } from './memory-mesh.ts';
// These are loaded on demand, which would take real time while the virtual clock runs.
import '../../agent/cli/config/run-apply.ts';
import '../../agent/cli/config/run-export.ts';
import '../../agent/cli/stack/deploy-stack.ts';
import '../../agent/stacks/deploys/source/load-request.ts';
import '../../agent/stacks/templates/fetch-library.ts';
import '../../agent/stacks/templates/find-templates.ts';
import 'tar-stream';

const actors: Readonly<Record<string, Actor>> = {
  root: { id: 'root', role: 'admin' },
  guest: { id: 'guest', role: 'guest' },
  developer: { id: 'robot:blue/ci', role: 'member', teams: [{ team: 'blue', role: 'developer' }] },
};

interface Machine {
  /** The content of a new working directory. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly isTty?: boolean;
  readonly user?: string;
}

/** Starts simulated hosts for a test file, and runs the real CLI against the API of the first. Each command runs as if on another machine. */
export async function startStackCli(hosts = 1, options: { hasPublicAddresses?: boolean; localImages?: string[] } = {}) {
  const registry: string[] = [];
  const mesh = await MemoryMesh.start({ hosts, registry, memoryBytes: 2 ** 34, ...options });
  const { platform, secretFiles, engine } = mesh.host(1);
  await mesh.run(1, { kind: 'team.put', team: 'blue' });
  await mesh.run(1, { kind: 'robot.create', name: 'ci', team: 'blue', role: 'developer', secretHash: '0'.repeat(64) });
  const authenticate = async (token: string) => actors[token.replace('shoal_', '')];
  const api = await createApi({ platform: { ...platform, authenticate, isRevoked: () => false }, log: silentLog });
  const address = await api.listen({ host: '127.0.0.1', port: 0 });
  const folder = mkdtempSync(join(tmpdir(), 'shoal-stacks-'));
  for (const id of Object.keys(actors)) writeFileSync(join(folder, id), `shoal_${id}`);
  afterAll(async () => {
    await api.close();
    mesh.stop();
    rmSync(folder, { recursive: true });
  });

  /** Runs the virtual clock until work that needs real I/O has ended. */
  async function finish<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([work]).then(() => {
      isDone = true;
    });
    while (!isDone) await Promise.all([mesh.advance(50), new Promise((resolve) => setTimeout(resolve, 1))]);
    return work;
  }

  async function attempt(
    line: string | readonly string[],
    { files = {}, env, input = '', isTty = false, user = 'root', ...machine }: Machine = {},
  ) {
    const { directory = mkdtempSync(join(folder, 'machine-')) } = machine;
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    using _cwd = vi.spyOn(process, 'cwd').mockReturnValue(directory);
    const result = await finish(
      shoal(address, typeof line === 'string' ? line.split(' ') : line, {
        input,
        isTty,
        env: { ...env, SHOAL_TOKEN_FILE: join(folder, user) },
      }),
    );
    return { ...result, output: result.stdout + result.stderr };
  }
  const outputOf = (isSuccess: boolean) => async (line: string, machine?: Machine) => {
    const { exitCode, output } = await attempt(line, machine);
    expect(exitCode === 0, `${line}\n${output}`).toBe(isSuccess);
    return output;
  };
  const deployment = (stack: string, app = 'web') => platform.app(stack, app)?.item.deployments[0];
  const version = (stack: string, app = 'web') =>
    platform.versions(stack, app).find(({ number }) => number === deployment(stack, app)?.version) ??
    expect.unreachable();
  return {
    mesh,
    folder,
    address,
    finish,
    /** The images that the fake engine can pull. */
    registry,
    deployment,
    version,
    attempt,
    /** Returns a stack's source with its values, as the API does. */
    sourceOf: (stack: string) => finish(platform.stacks.source(stack, 'values')),
    cli: outputOf(true),
    fails: outputOf(false),
    json: async (line: string, machine?: Machine) => JSON.parse((await attempt(`${line} --json`, machine)).stdout),
    envOf: (stack: string) => version(stack).spec.env ?? {},
    hostsOf: (stack: string) =>
      platform.ingress
        .routes({ stack })
        .map(({ host }) => host)
        .sort(),
    secretsOf: (stack: string) =>
      platform
        .containers({ stack })
        .flatMap(({ id, ready }) =>
          [...secretFiles.files].flatMap(([path, text]) => (ready && path.includes(id) ? text : [])),
        ),
    volumeOf: (stack: string, path: string) =>
      engine.volumes.get(`${stack}.${hashedName(path)}`)?.files ?? expect.unreachable(),
    /** Plans a request as an API client would, and returns its command. */
    commandOf: (stack: string, request: StackRequest) => finish(platform.stacks.deployCommand(stack, request, asAdmin)),
    async pushImage(repository: string, content: string): Promise<string> {
      const image = testImage(content, 10);
      await push(mesh, 1, image, repository, 'latest');
      registry.push(`127.0.0.1:5000/${repository}@${image.digest}`);
      return image.digest;
    },
  };
}

/** Returns a Compose file with the service `web`. `%{` stands for `${`. */
export const composeOf = (web: string, { others = '', top = '', image = 'test:1' } = {}) => ({
  'compose.yaml': `services: { web: { image: "${image}", ${web} }, ${others} }\n${top}`.replaceAll('%{', '${'),
});
