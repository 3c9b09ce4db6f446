import { describe, expect, it } from 'vitest';
import type { LogForwardRecord } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { World } from '../../../framework/model-world.ts';

const put = { kind: 'log-forward.put', forward: 'main' } as const;
const url = 'https://logs.example/in';

describe('a log forward', () => {
  it.each([
    { name: 'without a URL', command: put, pointer: '/url' },
    { name: 'an app without its stack', command: { ...put, url, scope: { app: 'web' } }, pointer: '/scope/stack' },
    { name: 'a header without a value', command: { ...put, url, headerName: 'x-key' }, pointer: '/headerValue' },
    { name: 'a value without a header', command: { ...put, url, sealedHeader: 'abc' }, pointer: '/headerName' },
    {
      name: 'a header for syslog',
      command: { ...put, url: 'syslog+tcp://h', headerName: 'x', sealedHeader: 'abc' },
      pointer: '/headerName',
    },
  ])('is refused: $name', ({ command, pointer }) => {
    const verdict = new World().try(command);
    expect(verdict).toMatchObject({ ok: false, code: 'invalid-request', fieldErrors: [{ pointer }] });
  });

  it('keeps omitted fields, removes null fields, verifies certificates by default, and never returns the secret', () => {
    const world = new World();
    const made = world.do({ ...put, url, headerName: 'x-key', sealedHeader: 'abc' });
    expect(made.body).toMatchObject({ url, scope: {}, verify: true, headerName: 'x-key' });
    expect(made.body).not.toHaveProperty('sealedHeader');
    world.do({ ...put, verify: false, scope: { stack: 'team' } });
    expect(world.get<LogForwardRecord>('forwards/main')).toMatchObject({
      url,
      sealedHeader: 'abc',
      verify: false,
      scope: { stack: 'team' },
    });
    world.do({ ...put, headerName: null, sealedHeader: null });
    expect(world.get<LogForwardRecord>('forwards/main')).not.toHaveProperty('headerName');
    world.do({ kind: 'log-forward.delete', forward: 'main' });
    expect(world.get('forwards/main')).toBeUndefined();
    expect(world.try({ kind: 'log-forward.delete', forward: 'main' })).toMatchObject({ ok: false, code: 'not-found' });
  });
});
