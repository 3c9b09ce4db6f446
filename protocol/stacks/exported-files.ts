import type { StackExport, StackVariable } from '../schemas/stacks/stack-source.ts';

export interface ExportedFile {
  /** A relative path without `..`. */
  readonly path: string;
  readonly content: Uint8Array;
  readonly mode: number;
}

export const SUMMARY_PATH = 'shoal-stack.txt';

/** Writes a variable in the syntax of `.env`. */
export function formatVariable(name: string, value: string): string {
  if (/^[\w./:@,+=-]*$/.test(value)) return `${name}=${value}`;
  if (!/['\\\n\r]/.test(value)) return `${name}='${value}'`;
  return `${name}="${value
    .replace(/[\\"$]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r')}"`;
}

function describeVariable({ name, value, isSecret, origin }: StackVariable): string {
  if (value !== undefined) return formatVariable(name, value);
  if (isSecret) return `${name} (secret)`;
  return origin === 'unset' ? `${name} (unset)` : name;
}

/** Lists what a source has besides the content of its files. */
function summaryLines(source: StackExport): string[] {
  const { deploy, commit, files, variables } = source;
  const fields = {
    deploy: deploy === undefined ? [] : [deploy],
    commit: commit === undefined ? [] : [commit],
    'compose file': source.composeFiles,
    'env file': source.envFiles,
    profile: source.profiles,
    route: source.routes,
    image: source.images.map(({ service, image }) => `${service}=${image}`),
    variable: variables.map(describeVariable),
    'not exported': files.flatMap(({ path, kind, contentBase64, isPartial }) => {
      if (kind === 'file') return contentBase64 === undefined ? path : [];
      return isPartial && path !== '.' && !files.some((each) => each.path.startsWith(`${path}/`)) ? `${path}/` : [];
    }),
  };
  return Object.entries(fields).flatMap(([name, values]) => values.map((value) => `${name}: ${value}`));
}

/**
 * Returns the files of an export, and a summary. If it has values, its env file also gets the stack's own. A source with files
 * above its directory is put in a subdirectory, so that no path leaves the export.
 */
export function exportedFiles(source: StackExport): ExportedFile[] {
  const encode = (text: string) => new TextEncoder().encode(text);
  const files = new Map<string, Omit<ExportedFile, 'path'>>();
  for (const { path, contentBase64, mode, holds } of source.files) {
    if (contentBase64 === undefined) continue;
    const content = Uint8Array.from(atob(contentBase64), (char) => char.charCodeAt(0));
    files.set(path, { content, mode: holds ? 0o600 : mode & 0o777 });
  }
  const own = source.variables.flatMap(({ name, value, origin }) =>
    value === undefined || origin === 'file' ? [] : formatVariable(name, value),
  );
  if (own.length > 0) {
    const path =
      source.envFiles.at(-1) ?? (source.composeFiles[0] ?? '').replace(/^\.\//, '').replace(/[^/]*$/, '.env');
    const text = [new TextDecoder().decode(files.get(path)?.content).trimEnd(), ...own, ''].join('\n').trimStart();
    files.set(path, { content: encode(text), mode: 0o600 });
  }
  const names = { ...source, variables: source.variables.map(({ value: _, ...variable }) => variable) };
  if (!files.has(SUMMARY_PATH))
    files.set(SUMMARY_PATH, { content: encode(`${summaryLines(names).join('\n')}\n`), mode: 0o644 });
  const partsOf = (path: string) => path.split(/[/\\]/).filter((part) => part !== '' && part !== '.');
  const levelsUp = (path: string) => partsOf(path).filter((part) => part === '..').length;
  const depth = Math.max(...[...files.keys()].map(levelsUp));
  return [...files].map(([path, file]) => ({
    ...file,
    path:
      'project/'.repeat(depth - levelsUp(path)) +
      partsOf(path)
        .filter((part) => part !== '..')
        .join('/'),
  }));
}
