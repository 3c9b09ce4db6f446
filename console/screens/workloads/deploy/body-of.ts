import { isSame } from '../../../format/same.ts';
import type { Request } from './draft.ts';

/**
 * Builds the body for a form that started from an existing version. An unchanged spec is sent as that version's number, so that no
 * duplicate version is created. The replica count is omitted unless the user set it, because others may have scaled the app.
 */
export function bodyOf(
  request: Request,
  given: Request,
  version: number | undefined,
  hasOwnReplicas: boolean,
): Request {
  if (version === undefined) return request;
  const { spec, replicas, ...rest } = request;
  const isOwnNumber = hasOwnReplicas || request.cluster !== given.cluster;
  return {
    ...rest,
    ...(isOwnNumber && replicas !== undefined ? { replicas } : {}),
    ...(spec === undefined || isSame(spec, given.spec) ? { version } : { spec }),
  };
}
