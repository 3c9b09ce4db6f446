import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { StoredFile } from '../../../../protocol/schemas/workloads/file.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { VersionDiff } from '../../../../protocol/schemas/workloads/version-diff.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { CliError, hasCode, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { writeLocal } from '../../local-file.ts';
import { isText } from '../../parse/config-file.ts';
import { type AppName, parseApp, parseVersion } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes, printable, shortHex } from '../../view/format.ts';
import { diffLines, type FileSide, filePathOf } from '../../view/version-diff.ts';

/** Files with more changed lines than this get no line diff, because its cost is quadratic. */
const EDITS_MAX = 5_000;

/** Adds `diff` to `shoal app version`. */
export function addVersionDiff(version: Command, handle: Handle): void {
  const diff = version.command('diff').description('Compare two versions, including their config files');
  handle(diff.argument('<stack/app>').argument('<from>').argument('<to>'), showDiff);
}

/** Lists the config files of a version. */
export function listFiles(session: Session, { spec }: Version): void {
  session.table(
    [
      { title: 'PATH', cell: (file) => file.path },
      { title: 'SIZE', cell: (file) => formatBytes(file.sizeBytes), isNumber: true },
      { title: 'MODE', cell: (file) => file.mode },
      { title: 'OWNER', cell: (file) => `${file.uid ?? 0}:${file.gid ?? 0}` },
      { title: 'SHA256', cell: (file) => shortHex(file.sha256) },
    ],
    fromAllContainers(spec, ({ files }) => files),
    (file) => file.path,
    'this version has no files',
  );
}

/** Prints a config file of a version, or writes it to the local file `output`. */
export async function showFile(session: Session, version: Version, path: string, output?: string): Promise<void> {
  const text = `${version.stack}/${version.app}`;
  const file = fromAllContainers(version.spec, ({ files }) => files).find((each) => each.path === path);
  if (file === undefined) {
    const message = `version ${version.number} of ${text} has no file ${path}`;
    throw new CliError(exitCodes.notFound, message, {
      next: `shoal app version show ${text} ${version.number} --files`,
    });
  }
  const content = await contentOf(await session.api(), version, file.sha256);
  if (output !== undefined) return writeLocal(output, content);
  if (session.options.json === true) return session.json(describe(file, content));
  if (!isText(content))
    throw usageError(
      `${path} is a binary file`,
      `shoal app version show ${text} ${version.number} --file ${path} --output FILE`,
    );
  const whole = content.toString('utf8');
  // A pipe gets the exact content. A terminal gets it without control characters.
  session.io.out.write(session.io.out.isTty ? `${printable(whole).trimEnd()}\n` : whole);
}

const describe = (file: StoredFile, content: Buffer) => ({
  ...file,
  ...(isText(content) ? { content: content.toString('utf8') } : { contentBase64: content.toString('base64') }),
});

async function showDiff(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [text, from, to] = positionals(args);
  const app = parseApp(text);
  const params = { ...app, from: parseVersion(from), to: parseVersion(to) };
  const api = await session.api();
  const diff = await api.call('diffVersions', { params });
  if (session.options.json === true) return session.json(diff);
  if (diff.changes.length === 0) return session.info(`versions ${from} and ${to} of ${text} are identical`);
  session.lines(diffLines(diff, await patchesOf(api, app, diff), session.paint));
}

/** Returns a unified diff, by path, for each text file whose content changed. */
async function patchesOf(api: Api, app: AppName, diff: VersionDiff): Promise<ReadonlyMap<string, string>> {
  const patches = new Map<string, string>();
  for (const change of diff.changes) {
    const path = filePathOf(change);
    const before = change.from as FileSide | undefined;
    const after = change.to as FileSide | undefined;
    if (path === undefined || before?.sha256 === after?.sha256) continue;
    const [left, right] = await Promise.all([textOf(api, app, before), textOf(api, app, after)]);
    const patch = await patchOf(path, { number: diff.from, text: left }, { number: diff.to, text: right });
    if (patch !== undefined) patches.set(path, patch);
  }
  return patches;
}

interface TextSide {
  readonly number: number;
  /** This is `undefined` if the content is binary or unavailable. */
  readonly text: string | undefined;
}

async function patchOf(path: string, left: TextSide, right: TextSide): Promise<string | undefined> {
  if (left.text === undefined || right.text === undefined) return undefined;
  const { createTwoFilesPatch, FILE_HEADERS_ONLY } = await import('../../unified-diff.ts');
  const names = [left, right].map(({ number }) => `version ${number}`);
  const options = { context: 3, maxEditLength: EDITS_MAX, headerOptions: FILE_HEADERS_ONLY };
  return createTwoFilesPatch(path, path, left.text, right.text, names[0], names[1], options);
}

/** Returns a file's text, or an empty string if this side has no such file. Unavailable content is not an error. */
async function textOf(api: Api, app: AppName, file: FileSide | undefined): Promise<string | undefined> {
  if (file === undefined) return '';
  try {
    const content = await contentOf(api, app, file.sha256);
    return isText(content) ? content.toString('utf8') : undefined;
  } catch (error) {
    if (hasCode(error, 'not-found')) return undefined;
    throw error;
  }
}

const contentOf = (api: Api, { stack, app }: AppName, sha256: string): Promise<Buffer> =>
  api.bytes('getFile', { params: { stack, app, sha256 } });
