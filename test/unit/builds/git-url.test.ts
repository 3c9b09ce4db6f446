import { describe, expect, it } from 'vitest';
import { formatGitUrl, parseGitUrl, resolveSubmoduleUrl } from '../../../agent/builds/core/git-url.ts';
import { resolveForge } from '../../../agent/builds/source/forge-address.ts';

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

describe('the address of a forge', () => {
  const routes = [
    { destination: '10.0.0.0/24', device: 'eth0' },
    { destination: '10.210.0.0/16', device: 'shoalwg' },
    { destination: '172.17.0.0/16', device: 'docker0' },
  ];
  const resolve = (host: string) => resolveForge(parseGitUrl(`http://${host}/a`).host, async () => routes);

  it('may be private', async () => {
    expect(await resolve('10.0.0.5')).toEqual(['10.0.0.5']);
  });

  it.each([
    'localhost',
    '2130706433',
    '0x7f.1',
    '0',
    '[::1]',
    '[::ffff:127.0.0.1]',
    '169.254.169.254',
    '[fd00:ec2::254]',
    '10.210.3.2',
    '172.17.0.2',
  ])('may not be %s', async (host) => {
    await expect(resolve(host)).rejects.toThrow('builds may not use');
  });
});
