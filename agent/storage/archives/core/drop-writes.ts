import type { FileListRef, StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { fileListRecords } from '../records.ts';
import { archivesIn, fileListsIn } from './archives-of.ts';

/** Returns the writes that delete a file list. Each host then removes the blobs that no other list names. */
export const dropListWrites = ({ id, pages }: FileListRef): Write[] =>
  Array.from({ length: pages }, (_, page) => ({ key: fileListRecords.key(id, page), value: undefined }));

/** Returns the writes that make all hosts delete their copies of data, without waiting for garbage collection. */
export const dropWrites = (data: readonly StoredData[]): Write[] => [
  ...archivesIn(data).map(({ digest }) => hideBlob(digest, true)),
  ...fileListsIn(data).flatMap(dropListWrites),
];
