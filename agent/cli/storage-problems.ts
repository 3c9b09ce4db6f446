import { CliError } from './cli-error.ts';
import type { Api } from './client/api.ts';
import { replicationProblems } from './view/images.ts';

/** Returns the problems of the image bucket and of replication, as far as the user may see them. */
export async function storageProblems(api: Api): Promise<{ readonly what: string; readonly next: string }[]> {
  const [storage, replicated] = await Promise.all([
    api.call('getImageStorage', { query: { bucket: true } }).catch(ignoreRefusal),
    api.list('listRepositories', { query: { replicated: true } }).catch(ignoreRefusal),
  ]);
  return [
    ...(storage?.bucket?.problems ?? []).map(({ detail }) => ({ what: detail, next: 'shoal image df' })),
    ...(replicated ?? [])
      .flatMap(({ replication }) => (replication ? replicationProblems(replication).slice(0, 1) : []))
      .map((what) => ({ what, next: 'shoal image ls --replicated' })),
  ];
}

/** Returns undefined for a request that the user may not make. */
export function ignoreRefusal(error: unknown): undefined {
  if (error instanceof CliError && ['forbidden', 'not-found'].includes(error.problem?.code ?? '')) return undefined;
  throw error;
}
