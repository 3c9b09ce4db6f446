import { posix } from 'node:path';
import Type from 'typebox';
import { hashedName } from '../../../../protocol/compose/mapping/names.ts';
import type { BuildWebhook } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { GitSettings } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { SourceEntry, StackExport, StackVariable } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { type Live, STORED } from '../kind.ts';
import { isOwnPart, type Mesh } from '../mesh.ts';

/*
 * Reads the source of a stack for an export or a plan.
 *
 * - A source is a git repository, or stored files. A stack that has neither can still have variables and options.
 * - A variable is left out if the repository or an exported env file has its value.
 * - What files cannot bring to another mesh is listed as an omission, such as a deploy key that this mesh has generated.
 */

const list = (description: string) => Type.Optional(Type.Array(Type.String({ maxLength: 1_024 }), { description }));
const map = (description: string) => Type.Optional(Type.Record(Type.String(), Type.String(), { description }));

export const SourceValues = Type.Object({
  git: Type.Optional(GitSettings),
  template: Type.Optional(
    Type.String({ pattern: '^[^/]+/[^/]+$', description: 'LIBRARY/NAME. It is installed once.' }),
  ),
  directory: Type.Optional(
    Type.String({ description: "The directory with the stack's files, relative to this file." }),
  ),
  files: map('More files, by their path in the stack.'),
  executables: list('The files that can be executed, besides those that are so in the directory.'),
  composeFiles: list('Default: compose.yaml and its usual alternatives.'),
  envFiles: list('Default: .env.'),
  profiles: list('The Compose profiles to include.'),
  routes: list('Routes as APP=NAME:PORT.'),
  variables: map("The stack's variables."),
  images: map('By service, the image that was built for it, as REPOSITORY@DIGEST.'),
});
export type SourceValues = Type.Static<typeof SourceValues>;

/** Returns one entry, or none for a stack that has no source, variables or options. */
export async function readSource(stack: Stack, mesh: Mesh): Promise<Live<SourceValues>[]> {
  const names = [stack.name];
  const params = { stack: stack.name };
  const stored = await mesh.find(mesh.options.withValues ? 'getStackValues' : 'getStackSource', { params });
  const gitStack = stack.git && (await mesh.find('getGitStack', { params }));
  const settings = settingsOf(stack, stored);
  if (gitStack) {
    const values = { ...settings, git: withoutGeneratedKey(gitStack.settings) };
    return [{ names, values, omissions: loginOmissions(gitStack.settings, gitStack.webhook) }];
  }
  if (stack.hasSource) {
    const values = { ...settings, ...filesOf(stored) };
    return [{ names, values, omissions: await fileOmissions(stack, stored, mesh) }];
  }
  const hasSettings = Object.values(settings).some((items) => Object.keys(items).length > 0);
  return hasSettings ? [{ names, values: settings }] : [];
}

/** Returns the variables and options. */
function settingsOf({ git, hasSource }: Stack, stored: StackExport | undefined) {
  const { variables = [], routes = [], profiles = [] } = stored ?? {};
  const isInFile = ({ origin, isSecret }: StackVariable) => origin === 'file' && (git || (hasSource && !isSecret));
  const own = variables.filter((each) => each.origin !== 'unset' && !isInFile(each));
  return {
    variables: Object.fromEntries(own.map(({ name, value = STORED }) => [name, value])),
    routes: routes.toSorted(),
    profiles: profiles.toSorted(),
  };
}

function filesOf(stored: StackExport | undefined): SourceValues {
  const { composeFiles = [], envFiles = [], files = [], images = [] } = stored ?? {};
  const regular = files.filter(({ kind }) => kind === 'file');
  return {
    composeFiles,
    envFiles,
    files: Object.fromEntries(regular.map(({ path, contentBase64 = STORED }) => [path, contentBase64])),
    executables: regular.filter(isExecutable).map(({ path }) => path),
    images: Object.fromEntries(images.map(({ service, image }) => [service, image])),
  };
}

export const isExecutable = ({ mode }: SourceEntry): boolean => (mode & 0o100) !== 0;

async function fileOmissions(stack: Stack, stored: StackExport | undefined, mesh: Mesh): Promise<string[]> {
  const { images = [], template } = stored ?? {};
  const volumes = (await mesh.list('listVolumes')).filter((volume) => volume.stack === stack.name);
  // The name of the volume for a mounted directory ends with a hash of its path.
  const ofDirectories = volumes.filter(
    ({ name, image }) => /-[0-9a-f]{8}$/.test(name) && !image && !isOwnPart(stack, 'volume', name),
  );
  return [
    ...ofDirectories.map(({ name }) => `any directory that was copied to its volume ${name}`),
    ...(images.length > 0 ? ['the code from which its images were built'] : []),
    ...(template ? [`its link to the template ${template.id}; the export has the template's files`] : []),
  ];
}

/** Each mesh generates a deploy key of its own. */
export const withoutGeneratedKey = <T extends Pick<GitSettings, 'auth'>>(remote: T): T =>
  remote.auth && 'publicKey' in remote.auth ? { ...remote, auth: { type: 'deploy-key' } } : remote;

/** Lists what a git server knows of a stack or a build definition, and what Shoal has generated. */
export const loginOmissions = ({ auth }: Pick<GitSettings, 'auth'>, webhook: BuildWebhook | undefined): string[] => [
  ...(auth && 'publicKey' in auth ? ['its generated deploy key'] : []),
  ...(webhook?.isEnabled ? ['its webhook, whose secret is generated'] : []),
];

/** Lists the directories that the CLI has copied to volumes, and of which the source has a part. */
export async function copiedDirectories(stack: string, mesh: Mesh): Promise<string[]> {
  const { files = [], composeFiles = [] } = (await mesh.find('getStackSource', { params: { stack } })) ?? {};
  const volumes = (await mesh.list('listVolumes')).flatMap((each) => (each.stack === stack ? each.name : []));
  // A volume is named after the path of its directory as the Compose file writes it, such as `./html`.
  const volumeNameOf = (path: string) => {
    const relative = posix.relative(posix.dirname(`/project/${composeFiles[0] ?? '-'}`), `/project/${path}`);
    return hashedName(relative.startsWith('..') ? relative : `./${relative}`);
  };
  return files
    .filter(({ path, isPartial }) => isPartial && volumes.includes(volumeNameOf(path)))
    .map(({ path }) => path);
}
