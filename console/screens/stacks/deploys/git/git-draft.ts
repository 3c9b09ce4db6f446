import type { GitSettings } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../../protocol/schemas/stacks/git-stack-requests.ts';
import {
  gitChangesOf,
  gitSettings,
  hasNewToken,
  unreadableSettings,
} from '../../../../../protocol/stacks/build-settings.ts';
import { lines } from '../../../../format/rules.ts';

/** Returns the values of the form's repository fields. An empty text means the default. */
export function gitDraftOf(settings: Partial<GitSettings> = {}) {
  const { composeFiles = [], compose = '', dockerfiles = {} } = settings;
  return { ...gitSettings(settings), token: '', composeFiles: composeFiles.join('\n'), compose, dockerfiles };
}
export type GitDraft = Readonly<ReturnType<typeof gitDraftOf>>;

export const isComplete = (git: GitDraft): boolean =>
  git.git !== '' && unreadableSettings(git).length === 0 && !(hasNewToken(git) && git.token === '');

/** A new token never replaces the one in use, because it is stored before the plan shows whether it works. */
export const tokenSecretName = (before: GitSettings | undefined): string =>
  before?.auth?.secret === 'git-token' ? 'git-token-2' : 'git-token';

export function settingsOfDraft(git: GitDraft, before: GitSettings | undefined): GitStackRequest {
  return {
    ...gitChangesOf(hasNewToken(git) ? { ...git, authSecret: tokenSecretName(before) } : git, before),
    composeFiles: lines(git.composeFiles),
    compose: git.compose || null,
    dockerfiles: Object.fromEntries(Object.entries(git.dockerfiles).filter(([, text]) => text !== '')),
  };
}

const serverOf = (url: string) => /^\w+:\/\/[^/]*|^[^/:]*/.exec(url)?.[0];

/** Changes the URL. Another server never gets the stored login, and an SSH URL needs a key. */
export function withUrl(git: GitDraft, url: string): GitDraft {
  // A repository that has refused may only have had a wrong URL.
  const lacksToken = hasNewToken(git) && git.token === '';
  if (serverOf(url) === serverOf(git.git) && !lacksToken) return { ...git, git: url };
  return { ...git, git: url, auth: /^(ssh:|[\w.-]+@)/.test(url) ? 'deploy-key' : 'none', authSecret: '', token: '' };
}
