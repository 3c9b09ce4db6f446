/*
 * A volume's backup in the mesh is a restic repository with one snapshot. Its files are blobs, and a file list names them.
 *
 * - A list is complete in itself, so deleting one backup never changes another.
 * - A blob stays while any list names it. restic's prune only takes names from the list that is being written.
 * - A list is written before its backup, and holds the files of the previous backup from the start.
 */
import type { Digest } from '../../../../protocol/digest.ts';
import {
  FILES_PER_PAGE,
  type FileListPage,
  type FileListRef,
} from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { valuesUnder } from '../../../foundation/catalog/core/values-under.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { fileListRecords } from '../records.ts';

/** The size of each file of a repository, by `TYPE/SHA256`. */
export type RepositoryFiles = ReadonlyMap<string, number>;

/** What all pages of a list have in common. */
export type FileListHead = Omit<FileListPage, 'page' | 'files'>;

export interface FileList extends FileListHead {
  readonly pages: readonly FileListPage[];
}

export const typeOfFile = (name: string): string => name.slice(0, name.indexOf('/'));
export const digestOfFile = (name: string) => `sha256:${name.slice(name.indexOf('/') + 1)}` as Digest;
export const nameOfFile = (type: string, digest: Digest): string => `${type}/${digest.slice('sha256:'.length)}`;

export const filesOf = ({ pages }: Pick<FileList, 'pages'>): Map<string, number> =>
  new Map(pages.flatMap(({ files }) => Object.entries(files)));

export const blobsOfFiles = (files: RepositoryFiles): { digest: Digest; storedBytes: number }[] =>
  [...files].map(([name, storedBytes]) => ({ digest: digestOfFile(name), storedBytes }));

/** Binds the passphrase of a repository to its series. */
export const passphrasePurposeOf = (series: string): string => `backupfiles/${series}`;

export const pageCountOf = (fileCount: number): number => Math.max(1, Math.ceil(fileCount / FILES_PER_PAGE));

/** Returns the write of one page. A file keeps its page when others are left out, so no host ever sees a list that lacks it. */
export function pageWrite(
  head: FileListHead,
  listed: readonly (readonly [name: string, sizeBytes: number])[],
  page: number,
  isKept: (name: string) => boolean = () => true,
): Write {
  const own = listed.slice(page * FILES_PER_PAGE, (page + 1) * FILES_PER_PAGE);
  const files = Object.fromEntries(own.filter(([name]) => isKept(name)));
  return { key: fileListRecords.key(head.id, page), value: { ...head, page, files } };
}

function listOf(pages: readonly FileListPage[]): FileList | undefined {
  if (pages[0] === undefined) return undefined;
  const { page: _page, files: _files, ...head } = pages[0];
  return { ...head, isComplete: pages.every(({ isComplete }) => isComplete), pages };
}

/** Lists all file lists, oldest first. */
export const fileLists = (view: CatalogView): FileList[] =>
  [...Map.groupBy(valuesUnder(view, fileListRecords.prefix()), ({ id }) => id).values()]
    .flatMap((pages) => listOf(pages) ?? [])
    .sort((a, b) => compareText(a.claim.at, b.claim.at));

/** Returns the pages of a list that this member has. */
export const pagesOf = (view: CatalogView, { id }: FileListRef): FileListPage[] => [
  ...valuesUnder(view, fileListRecords.prefix(id)),
];

/** Returns the list of a backup, or undefined if this member lacks a page or its last version. */
export function readFileList(view: CatalogView, ref: FileListRef): FileList | undefined {
  const list = listOf(pagesOf(view, ref));
  return list?.isComplete && list.pages.length === ref.pages ? list : undefined;
}
