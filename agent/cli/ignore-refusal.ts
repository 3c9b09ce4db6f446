import { CliError } from './cli-error.ts';

/** Returns undefined for a request that the user may not make. */
export function ignoreRefusal(error: unknown): undefined {
  if (error instanceof CliError && ['forbidden', 'not-found'].includes(error.problem?.code ?? '')) return undefined;
  throw error;
}
