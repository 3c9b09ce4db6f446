import type { StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { hideBlob } from '../../../images/blobs/records.ts';
import { archivesIn } from './archives-of.ts';

/** Returns the writes that make all hosts delete their copies of data at once. */
export const dropWrites = (data: readonly StoredData[]): Write[] =>
  archivesIn(data).map(({ digest }) => hideBlob(digest, true));
