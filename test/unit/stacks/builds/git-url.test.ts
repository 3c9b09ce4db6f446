import { describe, expect, it } from 'vitest';
import { formatGitUrl, parseGitUrl, resolveSubmoduleUrl } from '../../../../agent/stacks/builds/core/git-url.ts';

describe('git URLs', () => {
  it.each([
    'https://a.test/t/My%20App.git',
    'http://[fd00::1]:3000/a',
    'git@a.test:t/a.git',
    'ssh://git@a.test:2222/~t/a',
  ])('accepts %s', (url) => {
    expect(formatGitUrl(parseGitUrl(url))).toBe(url);
  });

  it.each([
    '--upload-pack=id',
    '/var/lib/shoal',
    '../a',
    'file:///etc',
    'ext::id',
    'git://a.test/a',
    'ssh://-oProxyCommand=id/a',
    'ssh://-o@a.test/a',
    'git@a.test:--help',
    "git@a.test:a';id",
    'https://me:password@a.test/a',
    'https://token@a.test/a',
    'http://a.test\\@127.0.0.1/a',
    'http://a.test/admin?x=',
    'http://a.test/admin#',
    'http://a.test:99999/a',
    'http://a.test/a\n',
  ])('refuses %j', (url) => {
    expect(() => parseGitUrl(url)).toThrow('not valid');
  });

  it.each([
    ['git@a.test:t/a.git', '../b.git', 'git@a.test:t/b.git', true],
    ['https://a.test/t/a', '../../../b.test/b', 'https://a.test/b.test/b', true],
    ['https://a.test/t/a', 'http://a.test/b', 'http://a.test/b', false],
    ['https://a.test/t/a', 'https://a.test:8443/b', 'https://a.test:8443/b', false],
  ])('resolves a submodule of %s at %s', (parent, text, url, hasParentLogin) => {
    expect(resolveSubmoduleUrl(parseGitUrl(parent), text)).toEqual({ url: parseGitUrl(url), hasParentLogin });
  });
});
