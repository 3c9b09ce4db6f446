import type { FieldError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { secretPathOf } from '../../../../protocol/workloads/secret-refs.ts';

/** Kernel file systems. Docker either refuses to mount there, or the mount would hide files that programs need. */
const KERNEL_PATHS = ['/proc', '/sys', '/dev'];
/** Linux's NAME_MAX. */
const NAME_BYTES = 255;

const utf8 = new TextEncoder();

/** Splits a container path into its segments. `/a//b/.` and `/a/b` give the same result. */
export const pathParts = (path: string): string[] => path.split('/').filter((part) => part !== '' && part !== '.');

/** Lists the container paths of a spec's volumes, bind mounts and tmpfs mounts, each with the pointer of its field. */
export function mountPointsOf({ volumes = [], scratch = [], binds = [], tmpfs = [] }: VersionSpec) {
  return [
    ...volumes.map(({ target }, index) => ({ pointer: `/spec/volumes/${index}/target`, path: target })),
    ...scratch.map(({ target }, index) => ({ pointer: `/spec/scratch/${index}/target`, path: target })),
    ...binds.map((bind, index) => ({ pointer: `/spec/binds/${index}`, path: bind.split(':')[1] ?? '' })),
    ...tmpfs.map((mount, index) => ({ pointer: `/spec/tmpfs/${index}`, path: mount.split(':')[0] ?? '' })),
  ].filter(({ path }) => path.startsWith('/'));
}

/** Validates the paths of a spec's files and secrets beyond the schema. The pointers start at the command's `spec` field. */
export function validateFilePaths(spec: VersionSpec): FieldError[] {
  const files = [
    ...(spec.files ?? []).map(({ path }, index) => ({ path, pointer: `/spec/files/${index}/path` })),
    ...(spec.secrets ?? []).flatMap((ref, index) => {
      const path = secretPathOf(ref);
      return path === undefined ? [] : { path, pointer: `/spec/secrets/${index}/target`, isSecret: true };
    }),
  ];
  const targets = mountPointsOf(spec).map(({ path }) => `/${pathParts(path).join('/')}`);
  const paths = new Set(files.map(({ path }) => path));
  const seen = new Set<string>();
  const pathErrors = files.flatMap(({ path, pointer }): FieldError[] => {
    const detail = pathError(path, { paths, targets, isDuplicate: seen.has(path) });
    seen.add(path);
    return detail === undefined ? [] : [{ pointer, detail }];
  });
  const secrets = files.filter((file) => 'isSecret' in file);
  return [...pathErrors, ...validateDirectories(spec, [...mountPointsOf(spec), ...secrets])];
}

/** A directory is mounted read-only, so Docker cannot create the mount point of another mount inside it. */
function validateDirectories(
  { files = [] }: VersionSpec,
  otherMounts: readonly { readonly pointer: string; readonly path: string }[],
): FieldError[] {
  const directories = new Set<string>();
  const fieldErrors: FieldError[] = [];
  for (const [index, { path, directory }] of files.entries()) {
    if (directory === undefined) continue;
    if (foldersOf(pathParts(path)).includes(directory)) directories.add(directory);
    else
      fieldErrors.push({ pointer: `/spec/files/${index}/directory`, detail: msg('apps.field-directory-not-parent') });
  }
  for (const { pointer, path } of otherMounts) {
    const above = [...foldersOf(pathParts(path)), `/${pathParts(path).join('/')}`].find((folder) =>
      directories.has(folder),
    );
    if (above !== undefined) fieldErrors.push({ pointer, detail: msg('apps.field-inside-directory', { path: above }) });
  }
  return fieldErrors;
}

interface PathContext {
  readonly paths: ReadonlySet<string>;
  readonly targets: readonly string[];
  readonly isDuplicate: boolean;
}

function pathError(path: string, { paths, targets, isDuplicate }: PathContext): Message | undefined {
  const parts = pathParts(path);
  const plain = `/${parts.join('/')}`;
  if (parts.includes('..')) return msg('apps.field-path-parent');
  if (plain === '/') return msg('apps.field-path-root');
  if (plain !== path) return msg('apps.field-path-not-normalized', { path: plain });
  if (parts.some((part) => utf8.encode(part).length > NAME_BYTES))
    return msg('apps.field-path-name-too-long', { max: NAME_BYTES });
  if (isDuplicate) return msg('apps.field-duplicate', { value: path });
  const kernelPath = KERNEL_PATHS.find((place) => isAtOrUnder(path, place));
  if (kernelPath !== undefined) return msg('apps.field-path-kernel', { path: kernelPath });
  const above = foldersOf(parts).find((folder) => paths.has(folder));
  if (above !== undefined) return msg('apps.field-path-under-file', { path: above });
  // A file may be inside another mount, such as a volume or a tmpfs at /run.
  const target = targets.find((place) => isAtOrUnder(place, path));
  return target === undefined ? undefined : msg('apps.field-path-overlaps-volume', { path: target });
}

const isAtOrUnder = (path: string, place: string): boolean => path === place || path.startsWith(`${place}/`);

const foldersOf = (parts: readonly string[]): string[] =>
  parts.slice(1).map((_, length) => `/${parts.slice(0, length + 1).join('/')}`);
