import type { BuildRecipe } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { secretSetupOf } from '../../../../protocol/stacks/build-inputs.ts';

const shell = (script: string) => JSON.stringify(['/bin/sh', '-ec', script.replaceAll('\r\n', '\n')]);

/**
 * Writes the Dockerfile of a script recipe. The source is in `/app`. The build script gets the arguments as variables, and the
 * secrets as variables and as files in `/run/secrets`.
 *
 * @param user the base image's user, who runs both scripts and owns the source
 */
export function scriptDockerfile(recipe: Extract<BuildRecipe, { type: 'script' }>, user: string): string {
  const { baseImage, buildScript, startScript, args = {}, secrets } = recipe;
  const { mounts, exports } = secretSetupOf(secrets);
  return [
    `FROM ${baseImage}`,
    `COPY ${/^[\w.:-]+$/.test(user) ? `--chown=${user} ` : ''}. /app`,
    'WORKDIR /app',
    ...Object.keys(args).map((name) => `ARG ${name}`),
    ...(buildScript ? [`RUN ${mounts}${shell(exports + buildScript)}`] : []),
    ...(startScript ? ['ENTRYPOINT []', `CMD ${shell(startScript)}`] : []),
  ].join('\n');
}
