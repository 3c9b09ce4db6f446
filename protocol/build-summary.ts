import type { Build, BuildDeploy } from './schemas/stacks/build.ts';
import type { BuildDefinition, BuildDefinitionSpec } from './schemas/stacks/build-definition.ts';

/** How often a git stack looks for a new commit by default. */
export const STACK_POLL_MS = 60_000;

/** The path parameters of a build definition. */
export type DefinitionName = { readonly stack: string; readonly definition: string };

/** Returns `STACK/NAME`, or `STACK` for the build of an uploaded directory. */
export const queueName = ({ stack, definition }: Pick<Build, 'stack' | 'definition'>): string =>
  definition === undefined ? stack : `${stack}/${definition}`;

/** Returns the public half of a definition's generated deploy key. */
export const deployKeyOf = ({ spec: { git } }: BuildDefinition): string | undefined =>
  git.auth?.type === 'deploy-key' ? git.auth.publicKey : undefined;

/** Returns the branch or tag in a full ref name. */
export const refName = (ref: string): string => ref.replace(/^refs\/(heads|tags)\//, '');

/** Returns the branch and tag patterns that a definition builds. */
export const refPatterns = ({ git: { branch, tag } }: BuildDefinitionSpec): string =>
  [branch ?? [], tag ?? []].flat().join(', ') || 'main';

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
