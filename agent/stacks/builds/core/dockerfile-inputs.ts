import type { TreeEntry } from '../../../../protocol/build-context/file-tree.ts';
import { type Confinement, confineDockerfile, mountOptions, pathsOf, REMOTE_SOURCE } from './confine-dockerfile.ts';
import { type Instruction, parseDockerfile } from './parse-dockerfile.ts';
import { matches } from './refs.ts';

// Every doubt counts as "the build reads it": a needless build costs minutes, but a stale image runs the wrong code.

const SOURCES_MAX = 128;
/** Has no variables, quotes, escapes, character classes, `**` or `..`. */
const PLAIN_SOURCE = /^(?!.*(\*\*|\.\.))[\p{L}\p{N}_./*?@+=,~() -]{0,256}$/u;
/** Docker reads these arguments without an `ARG` instruction. */
const PREDEFINED_ARGUMENT = /^((https?|ftp|no|all)_proxy|SOURCE_DATE_EPOCH|(BUILD|TARGET)(PLATFORM|OS|ARCH|VARIANT))$/i;

/** The names in a path of the context, in which `*` matches anything. Without names, it is the whole context. */
type Source = readonly string[];

/** What the stages that a target needs can read, unless a base image has `ONBUILD` triggers. */
export interface DockerfileInputs {
  /** The instructions, without comments and line numbers. */
  readonly steps: string;
  readonly images: readonly string[];
  readonly args: Readonly<Record<string, string>>;
  readonly sources: readonly Source[];
}

/** Returns undefined if the inputs are unknown: Docker checks a URL in each build, and a custom frontend can do anything. @throws ShoalError */
export function dockerfileInputs(
  text: string,
  settings: Pick<Confinement, 'args' | 'target' | 'platform'>,
): DockerfileInputs | undefined {
  const images = new Set<string>();
  const pin = (image: string) => {
    images.add(image);
    return image;
  };
  const file = confineDockerfile(parseDockerfile(text), { ...settings, cachePrefix: '', isUnconfined: true, pin });
  const { instructions } = file;
  if (file.syntax !== undefined || instructions.some(addsUnpinnedUrl)) return undefined;
  const declarations = instructions.filter(({ keyword }) => keyword === 'ARG' || keyword === 'ONBUILD');
  const declared = new Set(declarations.flatMap((step) => step.text.replace(/["'\\`]/g, '').split(/[\s=]/)));
  const hasComputedName = declarations.some((step) => /(^|\s)[^\s=$]*\$/.test(step.text.replace(/="[^"\\]*"/g, '=')));
  const isRead = (name: string) => hasComputedName || declared.has(name) || PREDEFINED_ARGUMENT.test(name);
  const paths = [...new Set(instructions.flatMap(pathsReadBy))];
  const isPlain = paths.length <= SOURCES_MAX && paths.every((path) => PLAIN_SOURCE.test(path));
  return {
    steps: JSON.stringify([file.escape, instructions.map(({ line: _line, ...step }) => step)]),
    images: [...images],
    args: Object.fromEntries(Object.entries(settings.args).filter(([name]) => isRead(name))),
    sources: (isPlain ? paths : ['.']).map((path) =>
      path
        .replace(/[*?]+/g, '*')
        .split('/')
        .filter((name) => name !== '' && name !== '.'),
    ),
  };
}

const addsUnpinnedUrl = (step: Instruction): boolean =>
  step.keyword === 'ADD' &&
  pathsOf(step).some((path) => REMOTE_SOURCE.test(path)) &&
  !step.flags.some((flag) => flag.startsWith('--checksum='));

function pathsReadBy(step: Instruction): string[] {
  const { keyword, flags, heredocs } = step;
  // Docker does not split paths at other kinds of white space.
  if (keyword === 'ONBUILD' || /[^\S \t]/.test(step.text)) return ['.'];
  if (keyword === 'COPY' && flags.some((flag) => /^--from=./.test(flag))) return [];
  if (keyword === 'COPY' || keyword === 'ADD')
    return pathsOf(step)
      .slice(0, -1)
      .filter((path) => heredocs.length === 0 || !path.startsWith('<<'));
  return flags
    .filter((flag) => flag.startsWith('--mount='))
    .flatMap((flag) => {
      const options = mountOptions(flag.slice('--mount='.length));
      if (options.get('from') || ['cache', 'tmpfs', 'secret', 'ssh'].includes(options.get('type') ?? '')) return [];
      const paths = ['source', 'src'].flatMap((key) => options.get(key) ?? []);
      return paths.length > 0 ? paths : ['.'];
    });
}

/**
 * Decides how a build uses an entry of its context. Docker follows a link that a source names or passes through, so the build
 * can then read any entry. A link inside a copied directory stays a link.
 */
export function useOf(
  sources: readonly Source[],
  path: string,
  type: TreeEntry['type'],
): 'unused' | 'read' | 'followed' {
  const names = path.split('/');
  const related = sources.filter((source) =>
    source.every((pattern, index) => index >= names.length || matches(pattern, names[index] ?? '')),
  );
  if (type === 'symlink' && related.some(({ length }) => length >= names.length)) return 'followed';
  return related.some(({ length }) => length <= names.length) ? 'read' : 'unused';
}
