import type { FieldError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { FileRecord, FileSpec, StoredFile } from '../../../../protocol/schemas/workloads/file.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView, DecideContext, Write } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { fileRecords } from '../records.ts';
import { chunkKeysOf, chunksOf, readChunks } from './file-chunks.ts';

/** The default file mode. Files are mounted read-only, so write permission would have no effect. */
const MODE = '0444';

const utf8 = new TextEncoder();

/** The files of a version as they are stored, and the writes that store their contents. */
export interface StoredFiles {
  /** Sorted by path. Undefined if there are no files, so that an empty list does not change the spec hash. */
  readonly files: StoredFile[] | undefined;
  readonly writes: readonly Write[];
  readonly fieldErrors: readonly FieldError[];
}

/**
 * Moves the file contents of a spec into records of their own. Existing contents are written again, because the other side of a
 * partition may just have deleted them, and the later write wins.
 */
export function storeFiles(
  view: CatalogView,
  app: { readonly stack: string; readonly name: string },
  specs: readonly FileSpec[] | undefined,
  context: DecideContext,
): StoredFiles {
  if (specs === undefined || specs.length === 0) return { files: undefined, writes: [], fieldErrors: [] };
  const files: StoredFile[] = [];
  const writes = new Map<string, Write>();
  const fieldErrors: FieldError[] = [];
  for (const [index, spec] of specs.entries()) {
    const read = readContent(view, app, spec, context);
    if (!read.ok) {
      fieldErrors.push({ pointer: `/spec/files/${index}${read.field}`, detail: read.detail });
      continue;
    }
    const { sha256, chunks } = read;
    files.push(storedFile(spec, sha256, sizeOf(chunks.map(({ value }) => value))));
    for (const chunk of chunks) writes.set(chunk.key, chunk);
  }
  const totalBytes = sizeOf(files);
  if (totalBytes > limits.versionFileBytes) {
    const detail = msg('apps.field-files-too-large', { size: totalBytes, max: limits.versionFileBytes });
    fieldErrors.push({ pointer: '/spec/files', detail });
  }
  files.sort((a, b) => compareText(a.path, b.path));
  return { files, writes: [...writes.values()], fieldErrors };
}

const sizeOf = (parts: readonly { readonly sizeBytes: number }[]): number =>
  parts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

/** Checks that an app's file contents stay within their limits after these writes. */
export function fitsAppFileLimits(
  view: CatalogView,
  app: { readonly stack: string; readonly name: string },
  writes: readonly Write[],
): boolean {
  const held = new Map<string, FileRecord>(
    view.list(fileRecords.prefix(app.stack, app.name)).map((e) => [e.key, e.value]),
  );
  for (const { key, value } of writes) if (value !== undefined) held.set(key, value as FileRecord);
  return held.size <= limits.appFileRecords && sizeOf([...held.values()]) <= limits.appFileBytes;
}

/** Lists the records that hold a version's files, each with the path of its file. */
export const fileChunksOf = ({ stack, app, spec }: Version) =>
  fromAllContainers(spec, ({ files }) => files).flatMap(({ path, sha256, sizeBytes }) =>
    chunkKeysOf({ stack, app, sha256 }, sizeBytes).map((key) => ({ key, path })),
  );

/** Omits a `uid` or `gid` of 0, so that equivalent specs have the same hash. */
const storedFile = (
  { path, directory, mode = MODE, uid = 0, gid = 0, writable }: FileSpec,
  sha256: string,
  sizeBytes: number,
): StoredFile => ({
  path,
  ...(directory === undefined ? {} : { directory }),
  sha256,
  sizeBytes,
  mode,
  ...(uid === 0 ? {} : { uid }),
  ...(gid === 0 ? {} : { gid }),
  ...(writable && { writable }),
});

type Content =
  | { readonly ok: true; readonly sha256: string; readonly chunks: readonly (Write & { readonly value: FileRecord })[] }
  | { readonly ok: false; readonly field: string; readonly detail: Message };

function readContent(
  view: CatalogView,
  app: { readonly stack: string; readonly name: string },
  spec: FileSpec,
  context: DecideContext,
): Content {
  const { content, contentBase64, sha256 } = spec;
  if ([content, contentBase64, sha256].filter((each) => each !== undefined).length !== 1) {
    return { ok: false, field: '', detail: msg('apps.field-one-content') };
  }
  if (sha256 !== undefined) {
    const chunks = readChunks({ stack: app.stack, app: app.name, sha256 }, (key) => view.get(key));
    if (chunks !== undefined) return { ok: true, sha256, chunks };
    return { ok: false, field: '/sha256', detail: msg('apps.field-unknown-digest') };
  }
  const field = content === undefined ? '/contentBase64' : '/content';
  const bytes = content === undefined ? fromBase64(contentBase64 ?? '') : fromText(content);
  if (bytes === undefined)
    return {
      ok: false,
      field,
      detail: msg(content === undefined ? 'apps.field-not-base64' : 'apps.field-not-unicode'),
    };
  if (bytes.length > limits.fileBytes) {
    const detail = msg('apps.field-file-too-large', { size: bytes.length, max: limits.fileBytes });
    return { ok: false, field, detail };
  }
  const digest = context.hash(bytes);
  return { ok: true, sha256: digest, chunks: chunksOf({ stack: app.stack, app: app.name, sha256: digest }, bytes) };
}

/** Rejects lone surrogates, which the encoder would silently replace. */
const fromText = (text: string): Uint8Array | undefined => (text.isWellFormed() ? utf8.encode(text) : undefined);

function fromBase64(text: string): Uint8Array | undefined {
  try {
    const binary = atob(text);
    return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
  } catch {
    return undefined;
  }
}
