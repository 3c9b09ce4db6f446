import { posix } from 'node:path';
import { Check } from 'typebox/value';
import type { Build } from '../../../../protocol/compose/map-project.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { BuildRecipe, type BuildTarget } from '../../../../protocol/schemas/stacks/build-definition.ts';

/** Checks whether an app's constraints ask for hosts of exactly this platform, such as `linux/arm64`. */
const isPlatformOf = (platform: string, { constraints = [] }: Partial<BuildTarget> = {}): boolean =>
  constraints.some(
    ({ label, op, values }) =>
      label === 'arch' && op === '==' && `linux/${values.join()}` === platform.replace(/\/v8$/, ''),
  );

/**
 * Converts the `build` of a Compose service, whose repository is at the absolute path `root`. The caller applies `noCache`.
 *
 * @throws ShoalError invalid-request if it leaves the repository, or has a setting that the mesh cannot build
 */
export function composeRecipe(
  build: Build,
  root: string,
  runsOn?: BuildTarget,
): Extract<BuildRecipe, { type: 'dockerfile' }> {
  const { service, args, target, dockerfileInline, secrets } = build;
  const inRepository = (field: string, absolute: string) => {
    const path = posix.isAbsolute(absolute) ? posix.relative(root, absolute) : '..';
    if (path.split('/')[0] !== '..') return path || '.';
    throw new ShoalError('invalid-request', msg('build-source.outside-repository', { service, field }));
  };
  const context = inRepository('build.context', build.context);
  const absolute = posix.resolve(build.context, build.dockerfile ?? 'Dockerfile');
  const repositoryDockerfile = inRepository('build.dockerfile', absolute);
  const dockerfile = posix.relative(build.context, absolute);
  const file = dockerfile.startsWith('../') ? { repositoryDockerfile } : { dockerfile };
  const unsupported = {
    // The `platform` of a service selects its hosts, and so those of its build.
    platform: build.platform !== undefined && !isPlatformOf(build.platform, runsOn),
    'build.labels': Object.keys(build.labels ?? {}).length,
    'build.network': build.network !== 'default' && build.network,
    'build.extra_hosts': build.extraHosts?.length,
    'build.shm_size': build.shmSizeBytes,
  };
  for (const [field, value] of Object.entries(unsupported))
    if (value) throw new ShoalError('invalid-request', msg('build-source.unsupported-setting', { service, field }));
  const checked = <T extends object>(field: string, part: T): T => {
    if (Check(BuildRecipe, { type: 'dockerfile', ...part })) return part;
    throw new ShoalError('invalid-request', msg('build-source.invalid-setting', { service, field }));
  };
  return {
    type: 'dockerfile',
    ...checked('build.context', { context }),
    ...checked('build.args', { args }),
    ...(secrets && { secrets: secrets.map(({ id }) => id) }),
    ...(target && checked('build.target', { target })),
    ...(dockerfileInline === undefined
      ? checked('build.dockerfile', file)
      : checked('build.dockerfile_inline', { dockerfileInline })),
  };
}
