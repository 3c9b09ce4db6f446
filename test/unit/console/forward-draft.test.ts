import { describe, expect, it } from 'vitest';
import {
  changeOf,
  draftOf,
  type ForwardDraft,
  forwardState,
  validate,
} from '../../../console/screens/foundation/settings/forward-draft.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { LogForward } from '../../../protocol/schemas/inspection/log-forward.ts';

const stored: LogForward = {
  name: 'shop',
  url: 'https://logs.corp/in',
  scope: { stack: 'shop', app: 'web' },
  headerName: 'Authorization',
  caPem: '-----BEGIN CERTIFICATE-----\nAA==',
  hasSecret: true,
  verify: false,
  updatedAt: '2030-01-01T00:00:00Z',
  updatedBy: 'admin',
  hosts: [],
  missing: [],
};
const fresh: ForwardDraft = { ...draftOf(undefined), name: 'siem', url: 'syslog+tcp://logs.corp:514' };

/** Checks that the request changes only what the user edited, and omits a secret that is unchanged. */
describe('the request for a log forward', () => {
  it.each<{ name: string; draft: ForwardDraft; before?: LogForward; expected: object }>([
    { name: 'a new one for all logs', draft: fresh, expected: { url: 'syslog+tcp://logs.corp:514', scope: {} } },
    {
      name: 'a stack, encrypted',
      draft: { ...fresh, url: ' syslog+tls://logs.corp:6514 ', scope: 'shop' },
      expected: { url: 'syslog+tls://logs.corp:6514', scope: { stack: 'shop' }, verify: true },
    },
    {
      name: 'saved unchanged',
      draft: draftOf(stored),
      before: stored,
      expected: {
        url: stored.url,
        scope: stored.scope,
        headerName: 'Authorization',
        caPem: stored.caPem,
        verify: false,
      },
    },
    {
      name: 'a new secret',
      draft: { ...draftOf(stored), headerValue: 'Bearer b' },
      before: stored,
      expected: { headerName: 'Authorization', headerValue: 'Bearer b' },
    },
    {
      name: 'header and CA removed',
      draft: { ...draftOf(stored), headerName: '', caPem: ' ' },
      before: stored,
      expected: { headerName: null, headerValue: null, caPem: null },
    },
    {
      name: 'switched to syslog',
      draft: { ...draftOf(stored), url: 'syslog+tcp://logs.corp:514' },
      before: stored,
      expected: { url: 'syslog+tcp://logs.corp:514', headerName: null, headerValue: null },
    },
  ])('$name', ({ draft, before, expected }) => expect(changeOf(draft, before)).toMatchObject(expected));

  it('does not clear a header or certificate that was never set', () => {
    expect(Object.keys(changeOf(fresh, undefined))).toEqual(['url', 'scope']);
  });
});

/** Checks which fields are reported as invalid. */
it.each<{ name: string; draft: Partial<ForwardDraft>; before?: LogForward; expected: (keyof ForwardDraft)[] }>([
  { name: 'fine', draft: {}, expected: [] },
  { name: 'invalid name and URL', draft: { name: 'No', url: 'ftp://x' }, expected: ['name', 'url'] },
  { name: 'a header without a value', draft: { url: 'http://x', headerName: 'A' }, expected: ['headerValue'] },
  { name: 'a kept value', draft: { url: 'http://x', headerName: 'A' }, before: stored, expected: [] },
  { name: 'a value without a header', draft: { url: 'http://x', headerValue: 'v' }, expected: ['headerName'] },
  { name: 'invalid PEM', draft: { url: 'https://x', caPem: 'x' }, expected: ['caPem'] },
  { name: 'fields that syslog ignores', draft: { headerName: 'a b', caPem: 'x' }, expected: [] },
])('a draft: $name', ({ draft, before, expected }) =>
  expect([...validate({ ...fresh, ...draft }, before)]).toEqual(expected),
);

/** Checks that healthy hosts do not hide a failing one. */
it.each<{ states: LogForward['hosts'][number]['state'][]; missing: number; expected: string }>([
  { states: [], missing: 0, expected: 'forward.idle' },
  { states: ['idle', 'idle'], missing: 0, expected: 'forward.idle' },
  { states: ['idle', 'connected'], missing: 0, expected: 'forward.connected' },
  { states: ['connected', 'behind'], missing: 0, expected: 'forward.behind' },
  { states: ['behind', 'dropped', 'connected'], missing: 1, expected: 'forward.dropped' },
  { states: ['connected'], missing: 1, expected: 'forward.unknown' },
])('hosts $states, $missing missing: $expected', ({ states, missing, expected }) => {
  const hosts = states.map((state, index) => ({
    hostId: `h${index}` as HostId,
    hostName: `h${index}`,
    state,
    sentLines: 0,
    droppedLines: 0,
    waitingBytes: 0,
    detail: '',
  }));
  const lost = Array.from({ length: missing }, () => ({ hostId: 'x' as HostId, hostName: 'x', code: 'timeout' }));
  expect(forwardState({ hosts, missing: lost }).label).toBe(expected);
});
