import { authOf, gitSettings, hasNewToken } from '../../../../../protocol/build-settings.ts';
import type { GitSettings } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../../protocol/schemas/stacks/git-stack-requests.ts';
import { parseBytes, parseDuration, writeBytes, writeDuration } from '../../../../../protocol/units.ts';
import { lines } from '../../../../format/rules.ts';

/** Returns the values of the form's repository fields. An empty text means the default. */
export function gitDraftOf(settings: Partial<GitSettings> = {}) {
  const {
    composeFiles = [],
    compose = '',
    dockerfiles = {},
    pollIntervalMs,
    buildLimits,
    buildCluster = '',
  } = settings;
  const { git: url, gitTag: _, ...shared } = gitSettings(settings);
  return {
    ...shared,
    url,
    token: '',
    composeFiles: composeFiles.join('\n'),
    compose,
    dockerfiles,
    poll: pollIntervalMs === undefined ? '' : writeDuration(pollIntervalMs),
    buildMemory: buildLimits?.memoryBytes === undefined ? '' : writeBytes(buildLimits.memoryBytes),
    buildCluster,
  };
}
export type GitDraft = Readonly<ReturnType<typeof gitDraftOf>>;

/** Lists the fields that cannot be parsed. */
export const unreadableFields = ({ poll, buildMemory }: GitDraft): (keyof GitDraft)[] => [
  ...(poll !== '' && parseDuration(poll) === undefined ? (['poll'] as const) : []),
  ...(buildMemory !== '' && parseBytes(buildMemory) === undefined ? (['buildMemory'] as const) : []),
];

export const isComplete = (git: GitDraft): boolean =>
  git.url !== '' && unreadableFields(git).length === 0 && !(hasNewToken(git) && git.token === '');

/** A new token never replaces the one in use, because it is stored before the plan shows whether it works. */
export const tokenSecretName = (before: GitSettings | undefined): string =>
  before?.auth?.secret === 'git-token' ? 'git-token-2' : 'git-token';

export function settingsOfDraft(git: GitDraft, before: GitSettings | undefined): GitStackRequest {
  const { memoryBytes: _, ...otherLimits } = before?.buildLimits ?? {};
  const memoryBytes = parseBytes(git.buildMemory);
  return {
    url: git.url,
    branch: git.branch || null,
    auth: authOf(hasNewToken(git) ? { ...git, authSecret: tokenSecretName(before) } : git, before?.auth) ?? null,
    submodules: git.submodules,
    composeFiles: lines(git.composeFiles),
    compose: git.compose || null,
    dockerfiles: Object.fromEntries(Object.entries(git.dockerfiles).filter(([, text]) => text !== '')),
    pollIntervalMs: parseDuration(git.poll) ?? null,
    buildLimits: memoryBytes === undefined ? otherLimits : { ...otherLimits, memoryBytes },
    buildCluster: git.buildCluster || null,
  };
}

const serverOf = (url: string) => /^\w+:\/\/[^/]*|^[^/:]*/.exec(url)?.[0];

/** Changes the URL. Another server never gets the stored login, and an SSH URL needs a key. */
export function withUrl(git: GitDraft, url: string): GitDraft {
  // A repository that has refused may only have had a wrong URL.
  const lacksToken = hasNewToken(git) && git.token === '';
  if (serverOf(url) === serverOf(git.url) && !lacksToken) return { ...git, url };
  return { ...git, url, auth: /^(ssh:|[\w.-]+@)/.test(url) ? 'deploy-key' : 'none', authSecret: '', token: '' };
}
