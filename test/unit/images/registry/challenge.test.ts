import { describe, expect, it } from 'vitest';
import { canSendCredentials } from '../../../../agent/images/registry/upstream/auth-cache.ts';
import { parseChallenge } from '../../../../agent/images/registry/upstream/challenge.ts';

describe('WWW-Authenticate', () => {
  it.each([
    {
      header:
        'Bearer realm="https://auth.docker.io/token",service="registry.docker.io",scope="repository:a/b:pull,push"',
      realm: 'https://auth.docker.io/token',
      service: 'registry.docker.io',
      scope: 'repository:a/b:pull,push',
    },
    {
      header: 'bearer REALM = "https://x/t" , service=plain',
      realm: 'https://x/t',
      service: 'plain',
      scope: undefined,
    },
    {
      header: 'Basic realm="x", Bearer realm="https://x/t"',
      realm: 'https://x/t',
      service: undefined,
      scope: undefined,
    },
    {
      header: 'Bearer realm="https://x/t", Basic realm="y"',
      realm: 'https://x/t',
      service: undefined,
      scope: undefined,
    },
    {
      header: 'Bearer realm="https://me:pw@x/t#f",service="a\\"b"',
      realm: 'https://x/t',
      service: 'a"b',
      scope: undefined,
    },
  ])('parses a Bearer challenge: $header', ({ header, realm, service, scope }) => {
    const challenge = parseChallenge(header);
    expect(challenge).toMatchObject({ scheme: 'bearer', service, scope });
    expect(challenge?.scheme === 'bearer' && challenge.realm.href).toBe(realm);
  });

  it.each(['Basic', 'basic realm="Registry, internal use"', 'Negotiate x, Basic realm=y'])(
    'parses a Basic challenge: %s',
    (header) => {
      expect(parseChallenge(header)).toEqual({ scheme: 'basic' });
    },
  );

  it.each([
    undefined,
    '',
    'Negotiate abc',
    'Bearer',
    'Bearer realm=""',
    'Bearer realm="/token"',
    'Bearer realm="ftp://x/"',
    'Bearer realm="javascript:1"',
    `Bearer realm="https://x/${'y'.repeat(10_000)}"`,
  ])('has no supported challenge: %s', (header) => {
    expect(parseChallenge(header)).toBeUndefined();
  });
});

describe('credentials', () => {
  it.each([
    { access: 'https://r.example', target: 'https://auth.example/token', may: true },
    { access: 'https://r.example', target: 'http://auth.example/token', may: false },
    { access: 'https://r.example', target: 'http://127.0.0.1.example/token', may: false },
    { access: 'https://r.example', target: 'http://127.0.0.1:9/token', may: true },
    { access: 'https://r.example', target: 'http://[::1]/token', may: true },
    { access: 'http://r.example', target: 'http://auth.example/token', may: true },
  ])('for $access may be sent to $target: $may', ({ access, target, may }) => {
    expect(canSendCredentials(access, new URL(target))).toBe(may);
  });
});
