import type { ForgeType } from '../../../../protocol/schemas/data/preview.ts';
import { authorityOf, parseGitUrl } from '../../../stacks/builds/core/git-url.ts';

interface Located {
  readonly type: ForgeType;
  readonly gitUrl: string;
  readonly url?: string | undefined;
}

const KNOWN_HOSTS: readonly (readonly [RegExp, ForgeType])[] = [
  [/^((ssh|www)\.)?github\.com$|\.ghe\.com$/, 'github'],
  [/^(altssh\.)?gitlab\.com$/, 'gitlab'],
  [/^(codeberg\.org|gitea\.com)$/, 'gitea'],
];

/** Returns the type of a public forge. */
export const knownTypeOf = (gitUrl: string): ForgeType | undefined =>
  KNOWN_HOSTS.find(([pattern]) => pattern.test(parseGitUrl(gitUrl).host))?.[1];

/** Returns the addresses of a repository in its forge's API and web pages. The server of an SSH URL is assumed to serve HTTPS. */
export function repositoryUrlsOf({ type, gitUrl, url }: Located): { apiUrl: string; webUrl: string } {
  const git = parseGitUrl(gitUrl);
  const server = git.scheme === 'ssh' ? `https://${git.host}` : `${git.scheme}://${authorityOf(git)}`;
  const origin = knownTypeOf(gitUrl) ? server.replace(/\/\/(ssh|altssh|www)\.(?=git)/, '//') : server;
  const names = git.path
    .replace(/\.git\/?$/, '')
    .split('/')
    .filter(Boolean);
  // GitLab nests groups. In the other forges, what precedes the owner is the path at which they are installed.
  const root = url?.replace(/\/+$/, '') ?? [origin, ...(type === 'gitlab' ? [] : names.slice(0, -2))].join('/');
  const rootDepth = git.scheme === 'ssh' ? 0 : root.split('/').length - 3;
  const path = names.slice(type === 'gitlab' ? rootDepth : -2).join('/');
  const isCloud = /^https:\/\/(github|[\w-]+\.ghe)\.com$/.test(root);
  const apiUrl = {
    github: `${isCloud ? root.replace('//', '//api.') : `${root}/api/v3`}/repos/${path}`,
    gitlab: `${root}/api/v4/projects/${encodeURIComponent(path)}`,
    gitea: `${root}/api/v1/repos/${path}`,
  }[type];
  return { apiUrl, webUrl: `${root}/${path}` };
}
