import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** Checks that each secret is either a file or a variable, and that no variable is set twice. `file-paths.ts` checks the paths. */
export function validateSecretRefs({ secrets = [], env = {} }: Pick<VersionSpec, 'secrets' | 'env'>): FieldError[] {
  const variables = new Set(Object.keys(env));
  return secrets.flatMap((ref, index): FieldError[] => {
    if (ref.env === undefined) return [];
    const pointer = `/spec/secrets/${index}/env`;
    if ((ref.target ?? ref.mode ?? ref.uid ?? ref.gid) !== undefined)
      return [{ pointer, detail: msg('apps.field-secret-env-or-file') }];
    if (variables.has(ref.env)) return [{ pointer, detail: msg('apps.field-secret-env-twice', { name: ref.env }) }];
    variables.add(ref.env);
    return [];
  });
}
