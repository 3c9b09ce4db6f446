import type { Build, BuildDeploy } from '../schemas/stacks/build.ts';
import type { BuildDefinitionSpec, GitSource } from '../schemas/stacks/build-definition.ts';

/** How often Shoal looks for new commits by default. */
export const DEFAULT_POLL_MS = 60_000;

/** The path parameters of a build definition. */
export type DefinitionName = { readonly stack: string; readonly definition: string };

/** Returns `STACK/NAME`, or `STACK` for the build of an uploaded directory. */
export const queueName = ({
  stack,
  definition,
}: {
  readonly stack: string;
  readonly definition?: string | undefined;
}): string => (definition === undefined ? stack : `${stack}/${definition}`);

/** Returns the public half of a generated deploy key. */
export const deployKeyOf = ({ auth }: GitSource): string | undefined =>
  auth?.type === 'deploy-key' ? auth.publicKey : undefined;

/** Returns where the commits of a source are built, with the field names of a build. */
export const buildOptionsOf = ({ buildLimits: limits, buildCluster: cluster, allowWorkers }: GitSource) => ({
  ...(limits && { limits }),
  ...(cluster && { cluster }),
  ...(allowWorkers && { allowWorkers }),
});

/** Returns the branch or tag in a full ref name. */
export const refName = (ref: string): string => ref.replace(/^refs\/(heads|tags)\//, '');

/** Returns the branch and tag patterns of a source. The text is empty for the default branch. */
export const refPatterns = ({ branch, tag }: GitSource): string => [branch ?? [], tag ?? []].flat().join(', ');

/** Returns the commit of a build. An upload has none. */
export const commitOf = ({ source, result }: Build): string | undefined =>
  result?.commit ?? (source.type === 'git' ? source.commit : undefined);

/** Returns how long the last attempt has run, or undefined if the build has not started. */
export function buildDurationMs({ state, attempts, finishedAt }: Build, nowMs: number): number | undefined {
  const attempt = attempts.at(-1);
  if (attempt === undefined || state === 'queued') return undefined;
  return Math.max(0, (finishedAt === undefined ? nowMs : Date.parse(finishedAt)) - Date.parse(attempt.startedAt));
}

/** Lists the apps that a definition deploys to. */
export const deployedApps = (deploy: BuildDefinitionSpec['deploy']): string[] =>
  deploy === undefined ? [] : [...new Set([deploy.app, ...(deploy.additionalApps ?? [])])];

/** Lists the rollouts of a build, one for each app. */
export const deploysOf = ({ deploy, additionalDeploys = [] }: Build): BuildDeploy[] =>
  deploy === undefined ? [] : [deploy, ...additionalDeploys];

/** Returns the state of the rollout that most needs attention. */
export const deployStateOf = (build: Build): BuildDeploy['state'] | undefined =>
  (['failed', 'deploying', 'pending', 'skipped', 'succeeded'] as const).find((state) =>
    deploysOf(build).some((each) => each.state === state),
  );

/** The tag of a stack's uploads. It is not `latest`, so that a build never replaces an image that a user pushed. */
export const COMPOSE_BUILD_TAG = 'compose-build';

/** Names the earlier build whose image a build has kept, such as `#3 (4f2a9c1)`. */
export function reusedBuildOf({ result }: Build): string | undefined {
  const earlier = result?.reusedFrom;
  return earlier && `#${earlier.number}${earlier.commit ? ` (${earlier.commit.slice(0, 7)})` : ''}`;
}
