import { limits } from '../../../../protocol/limits.ts';
import { RegistryError } from './registry-error.ts';

export interface PageQuery {
  readonly count: number;
  readonly last: string | undefined;
}

/** Parses the pagination parameters `n` and `last`, and limits `n` to the maximum page size. @throws RegistryError 400 */
export function pageOf(query: URLSearchParams): PageQuery {
  const n = query.get('n');
  if (n !== null && !/^[0-9]{1,9}$/.test(n)) {
    throw new RegistryError(400, 'PAGINATION_NUMBER_INVALID', 'The parameter n must be a non-negative integer.');
  }
  const count = Math.min(n === null ? limits.pageItems : Number(n), limits.pageItems);
  return { count, last: query.get('last') ?? undefined };
}

/** Builds the `Link` header for the next page (RFC 8288). */
export const linkTo = (path: string): { readonly Link: string } => ({ Link: `<${path}>; rel="next"` });
