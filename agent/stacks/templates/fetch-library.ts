import { posix } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Check } from 'typebox/value';
import { type FileTree, readText, resolvePath } from '../../../protocol/build-context/file-tree.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { FetchedLibrary, LibraryValues } from '../../../protocol/schemas/stacks/template.ts';
import { TemplateName, templateLimits } from '../../../protocol/schemas/stacks/template.ts';
import { digestOf, plainText, readHeader } from '../../../protocol/templates/header.ts';
import { formatBytes } from '../../../protocol/units.ts';
import type { Git } from '../builds/source/git.ts';

type Skipped = FetchedLibrary['skipped'][number];

const DIRECTORIES = ['templates/compose', 'templates', '.'];
const EXTENSION = /\.ya?ml$/;

const tooLarge = () =>
  new ShoalError(
    'too-large',
    msg('templates.library-too-large', {
      count: templateLimits.perLibrary,
      size: formatBytes(templateLimits.libraryBytes),
      packed: formatBytes(templateLimits.packedLength * 0.75),
    }),
  );

async function findDirectory(tree: FileTree, choices: readonly string[]): Promise<string | undefined> {
  for (const choice of choices) {
    const found = await resolvePath(tree, choice);
    if (found?.entry.type === 'directory') return found.path;
  }
  return undefined;
}

/** Reads the YAML files of one directory. It parses none of them, and follows no link among them. */
async function readTemplates(tree: FileTree, directory: string | undefined) {
  const texts = new Map<string, string>();
  const skipped = [] as Skipped[];
  const files = directory === undefined ? [] : (await tree.list(directory)).filter((file) => EXTENSION.test(file));
  if (files.length > templateLimits.perLibrary) throw tooLarge();
  let totalBytes = 0;
  for (const file of files.toSorted()) {
    const name = file.replace(EXTENSION, '').toLowerCase();
    const path = posix.join(directory ?? '', file);
    const entry = await tree.stat(path);
    const skip = (reason: Skipped['reason']) => skipped.push({ file: plainText(file.slice(0, 128)), reason });
    if (entry?.type !== 'file') skip('not-a-file');
    else if (!Check(TemplateName, name) || texts.has(name)) skip('invalid-name');
    else if (entry.sizeBytes > templateLimits.sizeBytes) skip('too-large');
    else {
      totalBytes += entry.sizeBytes;
      if (totalBytes > templateLimits.libraryBytes) throw tooLarge();
      const text = await readText(path, entry, templateLimits.sizeBytes);
      if (readHeader(text).get('ignore') === 'true') skip('ignored');
      else if (/^["']?services["']?:/m.test(text)) texts.set(name, text);
      else skip('no-services');
    }
  }
  return { texts, skipped };
}

/** Implements `fetchLibrary` of the API. */
export async function fetchLibrary(
  git: Git,
  { url, branch, directory, token }: LibraryValues,
  signal: AbortSignal,
): Promise<Required<FetchedLibrary>> {
  const remote = { url, ...(token && { login: { type: 'token', token } as const }) };
  const head = await git.findRef(remote, branch ? `refs/heads/${branch}` : 'HEAD', signal);
  if (head === undefined)
    throw new ShoalError('not-found', msg('templates.no-branch', { url, branch: branch ?? 'HEAD' }));

  const choices = directory ? [directory] : DIRECTORIES;
  const { texts, skipped } = await git.readCommit(remote, head, signal, async ({ tree }) =>
    readTemplates(tree, await findDirectory(tree, choices)),
  );
  if (texts.size === 0)
    throw new ShoalError('invalid-request', msg('templates.library-empty', { url, directory: choices }));
  const json = Buffer.from(JSON.stringify([...texts]));
  const packed = gzipSync(json).toString('base64');
  if (json.length > templateLimits.libraryBytes || packed.length > templateLimits.packedLength) throw tooLarge();
  return {
    commit: head.commit,
    templates: texts.size,
    skippedCount: skipped.length,
    skipped: skipped.slice(0, templateLimits.skippedListed),
    digest: digestOf(packed),
    packed,
  };
}
