import type { Build } from './schemas/build.ts';
import type { BuildDefinitionSpec } from './schemas/build-definition.ts';

/** Returns the branch or tag in a full ref name. */
export const refName = (ref: string): string => ref.replace(/^refs\/(heads|tags)\//, '');

/** Returns the branch and tag patterns that a definition builds. */
export const refPatterns = ({ git: { branch, tag } }: BuildDefinitionSpec): string =>
  [branch ?? [], tag ?? []].flat().join(', ') || 'main';

/** Returns the commit of a build. An upload has none. */
export const commitOf = ({ source, result }: Build): string | undefined =>
  result?.commit ?? (source.type === 'git' ? source.commit : undefined);

/** Returns how long the last attempt has run, or undefined if the build has not started. */
export function buildDurationMs({ state, attempts, finishedAt }: Build, nowMs: number): number | undefined {
  const attempt = attempts.at(-1);
  if (attempt === undefined || state === 'queued') return undefined;
  return Math.max(0, (finishedAt === undefined ? nowMs : Date.parse(finishedAt)) - Date.parse(attempt.startedAt));
}
