import { ShoalError } from '../../../protocol/errors.ts';

/** Why an exchange with a registry ended, as the error of the port. `place`: the registry's host, and what was asked for. */
export function statusFailure(status: number, resource: string): ShoalError {
  const detail = `${resource}: the registry answers ${status}.`;
  if (status === 404) return new ShoalError('not-found', detail);
  if (status === 401 || status === 403) return new ShoalError('upstream-denied', detail);
  return new ShoalError('upstream-unavailable', detail);
}

/** The place where tokens are had refuses, or has no answer. */
export function tokenFailure(status: number, resource: string): ShoalError {
  const isDenied = status === 401 || status === 403;
  const detail = `${resource}: the registry's token service answers ${status}.`;
  return new ShoalError(isDenied ? 'upstream-denied' : 'upstream-unavailable', detail);
}

export const invalidResponse = (resource: string, what: string): ShoalError =>
  new ShoalError('upstream-unavailable', `${resource}: ${what}.`);

export const cancelled = (resource: string): ShoalError => new ShoalError('cancelled', `${resource}: cancelled.`);

export const timedOut = (resource: string, timeoutMs: number): ShoalError =>
  new ShoalError('timeout', `${resource}: no answer within ${Math.round(timeoutMs / 1_000)} s.`);

/** A connection that could not be made, or that broke. Only the error's code is told: its text may hold anything. */
export function connectionFailure(error: unknown, resource: string): ShoalError {
  if (error instanceof ShoalError) return error;
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'no connection';
  if (error instanceof Error && /wrong version number/.test(error.message)) {
    const detail = `${resource}: the registry answers without TLS. If it is meant to, set its address with http://.`;
    return new ShoalError('upstream-unavailable', detail, { cause: error });
  }
  return new ShoalError('upstream-unavailable', `${resource}: the registry cannot be reached (${code}).`, {
    cause: error,
  });
}
