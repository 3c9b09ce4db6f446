import { isUtf8 } from 'node:buffer';
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hasFiles } from '../../../protocol/compose/source/stack-source.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { type ExportedFile, exportedFiles, summaryLines } from '../../../protocol/exported-files.ts';
import { CliError, usageError } from '../cli-error.ts';
import type { ValuesFlag } from '../flags/stack.ts';
import { systemReason } from '../local-file.ts';
import type { Session } from '../session.ts';
import { printable, printableLine } from '../view/format.ts';
import { fetchSource, noSourceError } from './fetch-source.ts';

export interface ExportFlags extends ValuesFlag {
  readonly output?: string;
}

/** Runs `shoal stack export`. The text of a stack with one file is a valid Compose file. */
export async function exportStack(session: Session, flags: ExportFlags, stack: string): Promise<void> {
  const source = await fetchSource(session, stack, flags);
  if (!hasFiles(source) && source.revision !== undefined) throw noSourceError(stack);
  if (hasFiles(source) && source.files.every(({ contentBase64 }) => contentBase64 === undefined))
    session.info('files can contain values, so their content needs the developer role');
  if (flags.output !== undefined) {
    const files = exportedFiles(source);
    writeFiles(flags.output, files);
    const paths = files.map(({ path }) => join(flags.output ?? '', path));
    return session.options.json
      ? session.json({ files: paths })
      : session.lines(paths.map((path) => printableLine(path)));
  }
  if (session.options.json) return session.json(source);
  const texts = source.files.flatMap(({ path, contentBase64 }) => {
    if (contentBase64 === undefined) return [];
    const content = Buffer.from(contentBase64, 'base64');
    const text =
      isUtf8(content) && !content.includes(0)
        ? printable(content.toString().trimEnd())
        : `# binary; save it with: shoal stack export ${stack} --output DIRECTORY`;
    return ['', `# file: ${printableLine(path)}`, text];
  });
  session.io.out.write(`${[...summaryLines(source).map((line) => `# ${printableLine(line)}`), ...texts].join('\n')}\n`);
}

function writeFiles(directory: string, files: readonly ExportedFile[]): void {
  try {
    mkdirSync(directory, { recursive: true });
    // Other users chose the paths, so they must not meet the files or links of this one.
    if (readdirSync(directory).length > 0) throw usageError(`${directory} is not empty`, 'name a new directory');
    for (const { path, content, mode } of files) {
      const full = join(directory, path);
      mkdirSync(dirname(full), { recursive: true });
      writeFileSync(full, content, { mode, flag: 'wx' });
      chmodSync(full, mode);
    }
  } catch (cause) {
    throw cause instanceof CliError
      ? cause
      : new CliError(exitCodes.failed, `cannot write to ${directory}: ${systemReason(cause)}`, { cause });
  }
}
