import { posix } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Check } from 'typebox/value';
import { type FileTree, readText, resolvePath } from '../../../protocol/build-context/file-tree.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import {
  BUILT_IN_LIBRARY,
  type TemplateLibrary,
  type TemplateLibraryChange,
  TemplateName,
  templateLimits,
} from '../../../protocol/schemas/stacks/template.ts';
import { digestOf, plainText, readHeader } from '../../../protocol/templates/header.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { parseGitUrl } from '../builds/core/git-url.ts';
import type { TemplatesDeps } from './deps.ts';
import { libraryRecords } from './records.ts';

type Skipped = TemplateLibrary['skipped'][number];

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
  const [texts, skipped] = [new Map<string, string>(), [] as Skipped[]];
  const files = directory === undefined ? [] : (await tree.list(directory)).filter((file) => EXTENSION.test(file));
  if (files.length > templateLimits.perLibrary) throw tooLarge();
  let totalBytes = 0;
  for (const file of files.toSorted()) {
    const [name, path] = [file.replace(EXTENSION, '').toLowerCase(), posix.join(directory ?? '', file)];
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

/** Implements `libraryCommand`. */
export async function fetchLibrary(
  { records, git, cipher }: TemplatesDeps,
  name: string,
  change: TemplateLibraryChange,
  signal: AbortSignal,
): Promise<CommandOf<'template-library.put'>> {
  if (name === BUILT_IN_LIBRARY) throw new ShoalError('invalid-request', msg('templates.library-reserved', { name }));
  const stored = records.get(libraryRecords.key(name));
  // A stored token must not be sent to another server.
  const before = (change.url ?? stored?.url) === stored?.url ? stored : undefined;
  const { url, branch, directory } = { ...before, ...change };
  if (url === undefined) throw new ShoalError('not-found', msg('templates.library-not-found', { name }));
  if (parseGitUrl(url).scheme === 'ssh') throw new ShoalError('invalid-request', msg('templates.library-needs-http'));
  const purpose = `template library ${name}`;
  const { token = before?.encryptedToken && cipher.decrypt(before.encryptedToken, purpose) } = change;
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
    kind: 'template-library.put',
    library: name,
    url,
    ...(branch && { branch }),
    ...(directory && { directory }),
    ...(token && { encryptedToken: cipher.encrypt(token, purpose) }),
    commit: head.commit,
    templates: texts.size,
    skippedCount: skipped.length,
    skipped: skipped.slice(0, templateLimits.skippedListed),
    digest: digestOf(packed),
    packed,
  };
}
