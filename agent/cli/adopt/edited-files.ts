import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { usageError } from '../cli-error.ts';
import { systemReason } from '../local-file.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import type { ProjectPlan } from './plan-project.ts';
import type { Contents } from './project-files.ts';

/** Writes the files of plans, which only the owner can read. With `isEach`, every stack gets a folder. It replaces no file. */
export function writeSource(session: Session, plans: readonly ProjectPlan[], directory: string, isEach: boolean): void {
  const files = plans.flatMap(({ stack, source }) =>
    (source.compose.entries ?? []).flatMap(({ path, contentBase64 }) =>
      contentBase64 && !path.startsWith('..')
        ? { path: join(directory, isEach ? stack : '', path), contentBase64 }
        : [],
    ),
  );
  const taken = files.find(({ path }) => existsSync(path));
  if (taken) throw usageError(printableLine(`${taken.path} exists`), 'choose an empty directory for --out');
  try {
    for (const { path, contentBase64 } of files) {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, Buffer.from(contentBase64, 'base64'), { mode: 0o600, flag: 'wx' });
    }
  } catch (error) {
    throw usageError(printableLine(`cannot write to ${directory}: ${systemReason(error)}`));
  }
  const paths = files.map(({ path }) => path);
  if (session.options.json) session.json({ files: paths });
  else session.lines(paths.map(printableLine));
  for (const { stack, source } of plans)
    if (source.compose.routes?.length)
      session.info(printableLine(`${stack} also gets: --route ${source.compose.routes.join(' --route ')}`));
  session.info("relative paths in them mean the project's directory; nothing else was changed");
}

/** Reads the files that `writeSource` has written for one project. @throws CliError */
export function readEdited(directory: string): Contents {
  try {
    const paths = readdirSync(directory, { recursive: true, withFileTypes: true }).flatMap((entry) =>
      entry.isFile() ? join(entry.parentPath, entry.name) : [],
    );
    return Object.fromEntries(paths.map((path) => [relative(directory, path), readFileSync(path)]));
  } catch (error) {
    throw usageError(
      printableLine(`cannot read ${directory}: ${systemReason(error)}`),
      'give --from the directory of --out',
    );
  }
}
