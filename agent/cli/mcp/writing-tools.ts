import { realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, sep } from 'node:path';
import Type from 'typebox';
import { textMaskOf } from '../../../protocol/foundation/mask-text.ts';
import { usageError } from '../cli-error.ts';
import type { Session } from '../session.ts';
import { applyRequest } from '../stack/apply-request.ts';
import { findSource } from '../stack/fetch-source.ts';
import { findProject } from '../stack/read-stack.ts';
import { stack, type Tool, tool } from './reading-tools.ts';
import { type Answer, flagsOf, Output, type Runner } from './runner.ts';

/** The only file of a stack that runs one image. */
const IMAGE_FILE = 'image.yaml';

const texts = (description: string) =>
  Type.Optional(Type.Array(Type.String({ maxLength: 512 }), { maxItems: 16, description }));

const DeployInput = Type.Object({
  stack,
  files: texts('Compose files in the working directory. Default: compose.yaml, or those of the last deploy'),
  profiles: texts('Compose profiles to include'),
  routes: texts('URLs to add, as APP=NAME:PORT, such as web=shop.example.com:8000. The stack keeps its earlier ones'),
  image: Type.Optional(
    Type.String({
      pattern: '^\\w[\\w./:@-]*$',
      maxLength: 512,
      description:
        'Runs this image as the app web, instead of Compose files. Only for a new stack, or one that was created this way',
    }),
  ),
});
type DeployInput = Type.Static<typeof DeployInput>;

/** The tools that --write adds. */
export const writingTools: readonly Tool[] = [
  tool({
    name: 'plan',
    description:
      'Shows what deploy would change, and what it would refuse. It changes no app, but builds the images of local files.',
    input: DeployInput,
    effect: 'adds',
    call: (args, runner, signal) => deploy(args, runner, signal, true),
  }),
  tool({
    name: 'deploy',
    description:
      "Builds and deploys the working directory's Compose files, or the latest commit if the stack follows a git repository. With routes, such a stack keeps its commit. A failed deploy is undone. Shoal refuses removals, host access, and new access to secrets or data: a user must deploy those.",
    input: DeployInput,
    effect: 'replaces',
    call: (args, runner, signal) => deploy(args, runner, signal, false),
  }),
  tool({
    name: 'rollback',
    description:
      'Returns a stack to an earlier deploy. It does not restore data. Shoal refuses it if it would remove something.',
    input: Type.Object({
      stack,
      to: Type.Optional(
        Type.Integer({
          minimum: 1,
          description: 'The number of a deploy, as listed by the tool stack. Default: the last good one',
        }),
      ),
    }),
    effect: 'replaces',
    call: ({ stack, to }, runner, signal) =>
      runner.start(stack, ['stack', 'rollback', stack, ...flagsOf({ to })], signal),
  }),
];

async function deploy(args: DeployInput, runner: Runner, signal: AbortSignal, dryRun: boolean): Promise<Answer> {
  const { stack, files: file, profiles: profile, routes: route, image } = args;
  if (image !== undefined) {
    if (file ?? profile) throw usageError('image cannot be combined with files or profiles', 'leave one of them out');
    return runner.start(stack, (session) => deployImage(session, args, dryRun), signal);
  }
  // The home directory has this login and others, which a Compose file could mount.
  if (join(realpathSync(homedir()), sep).startsWith(join(realpathSync(process.cwd()), sep)))
    throw usageError(
      `${process.cwd()} is not a project directory`,
      'ask the user to start the server with: shoal mcp --write --directory PATH',
    );
  // The API masks only the values that it has stored, and errors and builds can quote those of a local env file.
  const { usage } = findProject(stack, { ...(file && { file }) }, { env: {}, confinement: true });
  const mask = textMaskOf(
    [...usage.envFiles.values()].flatMap((values) => [...values]).filter(([, value]) => value !== stack),
  );
  const command = ['stack', 'deploy', stack, ...flagsOf({ file, profile, route }), ...(dryRun ? ['--dry-run'] : [])];
  return runner.start(stack, command, signal, new Output(mask));
}

/** Deploys an image as a Compose file, so that it goes through the stack planner. */
async function deployImage(session: Session, { stack, image, routes }: DeployInput, dryRun: boolean): Promise<void> {
  const { item } = await (await session.api()).find('getStack', { params: { stack } });
  const files = (await findSource(session, stack))?.files.filter(({ kind }) => kind === 'file') ?? [];
  if (item?.apps.length && files.map(({ path }) => path).join() !== IMAGE_FILE)
    throw usageError(
      `stack ${stack} was not created from an image`,
      'change the image in its Compose file, or name a new stack',
    );
  const text = JSON.stringify({ services: { web: { image, restart: 'always' } } });
  const compose = { files: { [IMAGE_FILE]: text }, composeFiles: [IMAGE_FILE], ...(routes && { routes }) };
  await applyRequest(session, { rollback: true, dryRun }, stack, { compose });
}
