import type { FileSpec } from '../../../../protocol/schemas/workloads/file.ts';

/** The form values of a configuration file. */
export interface FileDraft {
  /** Identifies the file while its path is being edited. */
  readonly key: string;
  readonly path: string;
  /** The mode in octal, or empty for the default. */
  readonly mode: string;
  /** Undefined keeps the stored content, which is either not loaded or binary. */
  readonly content: string | undefined;
  readonly before: FileSpec | undefined;
}

export const fileDraftOf = (file: FileSpec, index: number): FileDraft => ({
  key: `file-${index}`,
  path: file.path,
  mode: file.mode ?? '',
  content: file.content,
  before: file,
});

export const newFile = (key: string): FileDraft => ({ key, path: '', mode: '', content: '', before: undefined });

/** Converts a draft to a file spec. It keeps the owner and, while the path is inside it, the directory. It keeps the content unless it was edited. */
export function fileOf({ path, mode, content, before }: FileDraft): FileSpec {
  const { path: _p, mode: _m, directory, ...kept }: FileSpec = before ?? { path };
  const { content: _c, contentBase64: _b, sha256: _s, sizeBytes: _z, ...owner } = kept;
  return {
    path: path.trim(),
    ...(directory !== undefined && path.trim().startsWith(`${directory}/`) ? { directory } : {}),
    ...(mode.trim() === '' ? {} : { mode: mode.trim() }),
    ...(content === undefined ? kept : { ...owner, content }),
  };
}
