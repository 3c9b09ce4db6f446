import type { SecretRef } from '../../../protocol/schemas/workloads/secret-ref.ts';
import { parseSecretRef, SECRET_REF_SYNTAX } from '../../../protocol/workloads/secret-refs.ts';
import { usageError } from '../cli-error.ts';

/** Parses the value of `--secret`. The error does not repeat the text, because a user may have typed the secret's value. */
export function parseSecret(text: string): SecretRef {
  const ref = parseSecretRef(text);
  if (ref === undefined) throw usageError(`expected ${SECRET_REF_SYNTAX}`);
  return ref;
}
