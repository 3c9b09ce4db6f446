import type { ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, tagRecords } from '../records.ts';

type Records = Pick<CatalogView, 'list'>;

/** Returns the tags of one repository in lexical order, without those of nested repositories. */
export const tagsOf = (records: Records, repository: string): readonly TagRecord[] =>
  directlyUnder(records, tagRecords.prefix(repository));

/** Returns the manifests of one repository in digest order, without those of nested repositories. */
export const manifestsOf = (records: Records, repository: string): readonly ManifestRecord[] =>
  directlyUnder(records, manifestRecords.prefix(repository));

/** Tags and digests contain no slash, so a further slash means a nested repository. */
export const directlyUnder = <T>(records: Records, prefix: KeyPrefix<T>): readonly T[] =>
  records.list(prefix).flatMap(({ key, value }) => (key.includes('/', prefix.length) ? [] : [value]));

/** Returns the repository in the key of a tag or a manifest. */
export const repositoryIn = (key: string): string => key.slice(key.indexOf('/') + 1, key.lastIndexOf('/'));
