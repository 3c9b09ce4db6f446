import { isDigest } from '../../../protocol/digest.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError, hasCode } from '../cli-error.ts';
import { repositoryCandidates } from '../parse/image.ts';
import type { Api } from './api.ts';

/** Calls `read` for each repository that `name` may refer to, until one of them exists. */
export async function inRepository<T>(name: string, read: (repository: string) => Promise<T>): Promise<T> {
  let first: unknown;
  for (const repository of repositoryCandidates(name)) {
    try {
      return await read(repository);
    } catch (error) {
      if (!hasCode(error, 'not-found')) throw error;
      first ??= error;
    }
  }
  throw first;
}

/** Expands a shortened digest, as lists print it, to the full digest. A tag or a full digest is returned as is. */
export async function expandReference(api: Api, repository: string, reference: string): Promise<string> {
  if (!reference.includes(':') || isDigest(reference)) return reference;
  const images = await api.list('listImages', { params: { repository } });
  const [found, ...more] = images.filter(({ digest }) => digest.startsWith(reference));
  if (found !== undefined && more.length === 0) return found.digest;
  const what = found === undefined ? 'no image' : 'more than one image';
  const next = `shoal image ls ${repository}`;
  throw new CliError(exitCodes.notFound, `${repository} has ${what} whose digest starts with ${reference}`, { next });
}
