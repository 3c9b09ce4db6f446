import Type from 'typebox';
import { id, Name, StackName } from '../foundation/common.ts';
import { command } from '../foundation/request.ts';
import { GitCommit } from './build.ts';
import { GitSource, gitRefName, gitRemoteFields, RELATIVE_PATH_PATTERN } from './build-definition.ts';
import { BuildWebhook, TriggerProblem } from './build-trigger.ts';
import { Deploy, PlanDigest, PushOptions, PushTrigger } from './deploy.ts';

const path = Type.String({ pattern: RELATIVE_PATH_PATTERN, maxLength: 512 });
export const GitHead = Type.Object({ ref: gitRefName('A full name, such as `refs/heads/main`.'), commit: GitCommit });
export type GitHead = Type.Static<typeof GitHead>;
export const PushIdSchema = id<string>('^op_[0-9A-HJKMNP-TV-Z]{26}$', 'Push id, which is also that of its operation.');

/** Which repository a stack follows, and how its images are built. */
export const GitSettings = Type.Object({
  ...GitSource.properties,
  composeFiles: Type.Optional(
    Type.Array(path, {
      maxItems: 16,
      description: 'Paths in the repository. Default: compose.yaml and its usual alternatives.',
    }),
  ),
  compose: Type.Optional(
    Type.String({
      maxLength: 16_384,
      description: 'The Compose file to use while the repository has none. Default: generated.',
    }),
  ),
  dockerfiles: Type.Optional(
    Type.Record(Type.String({ maxLength: 128 }), Type.String({ maxLength: 16_384 }), {
      maxProperties: 8,
      description: 'By service, the Dockerfile to use while the repository has none for its build. Default: generated.',
    }),
  ),
});
export type GitSettings = Type.Static<typeof GitSettings>;

const options = Type.Optional(PushOptions);

/** A deploy that fetches and builds a commit of the stack's repository. */
export const Push = Type.Object({ ...Deploy.properties, ...GitHead.properties, trigger: PushTrigger }, { $id: 'Push' });
export type Push = Type.Static<typeof Push>;

/** Why new commits cannot be deployed, such as a deleted branch or a revoked token. */
const problem = Type.Optional(TriggerProblem);

export const GitStack = Type.Object(
  {
    name: Name,
    settings: GitSettings,
    head: Type.Optional(Type.Object(GitHead.properties, { description: 'The latest commit that Shoal has seen.' })),
    problem,
    webhook: Type.Object(BuildWebhook.properties),
    /** The latest deploy from the repository. */
    push: Type.Optional(Push),
  },
  { $id: 'GitStack' },
);
export type GitStack = Type.Static<typeof GitStack>;

/** What the list of stacks shows of a stack's repository. */
export const GitSummary = Type.Object({
  url: gitRemoteFields.url,
  branch: Type.Optional(Type.String({ description: 'The branch, or the latest tag, that the stack follows.' })),
  problem,
  /** Present while the rollback with this number keeps the latest commit from being deployed. */
  hold: Type.Optional(Type.Object({ deploy: Type.Integer(), commit: GitCommit })),
  /** The latest deploy from the repository. */
  push: Type.Optional(Push),
});

/** Makes a stack deploy one commit, with the login and the unchanged images of the stack `parent`. */
export const GitPin = Type.Object({ parent: StackName, ...GitHead.properties });

const onStack = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  command(kind, { stack: Name, ...properties });

export const gitStackCommands = [
  onStack('git-stack.put', {
    settings: GitSettings,
    pin: Type.Optional(GitPin),
    /** The commit to deploy now. */
    head: Type.Optional(GitHead),
    options,
  }),
  onStack('git-stack.delete', {}),
  onStack('git-stack.push', { trigger: PushTrigger, ...GitHead.properties, options }),
  onStack('git-stack.confirm', { id: PushIdSchema, planDigest: PlanDigest }),
] as const;
