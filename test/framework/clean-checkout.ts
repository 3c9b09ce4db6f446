import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/**
 * Makes `folder` a checkout of a commit of a repository, by default the last, and returns the short ID of that commit. Edits in the
 * repository then do not disturb a long run. Of an earlier checkout in that folder, only the installed packages and caches stay.
 */
export function cleanCheckout(repository: string, folder: string, revision = 'HEAD'): string {
  const git = (cwd: string, ...args: string[]) => execFileSync('git', args, { cwd, encoding: 'utf8' }).trim();
  const commit = git(repository, 'rev-parse', '--short=9', revision);
  if (!existsSync(`${folder}/.git`)) git(repository, 'clone', '--quiet', '--no-checkout', '.', folder);
  git(folder, 'fetch', '--quiet', repository, 'HEAD');
  git(folder, 'checkout', '--quiet', '--force', '--detach', commit);
  git(folder, 'clean', '--quiet', '-ffdx', '--exclude=/node_modules', '--exclude=/.cache');
  return commit;
}
