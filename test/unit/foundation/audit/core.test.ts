import { expect, it } from 'vitest';
import { detailsOf, sanitize } from '../../../../agent/foundation/audit/core/attempt.ts';
import { FIRST_HASH } from '../../../../agent/foundation/audit/core/compare-copies.ts';
import { csvLine } from '../../../../agent/foundation/audit/core/csv.ts';
import { matches } from '../../../../agent/foundation/audit/core/search.ts';
import {
  type ChainKind,
  overLimit,
  SEGMENT_BYTES_MAX,
  segmentName,
  segmentOf,
} from '../../../../agent/foundation/audit/core/segments.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';

const hostId = 'h'.repeat(20) as HostId;
const entry: AuditEntry = {
  at: '2030-01-02T00:00:00.000Z',
  hostId,
  hostName: 'h1',
  action: 'deploy',
  result: 'denied',
  teams: ['red'],
  sequence: 1,
  previousHash: FIRST_HASH,
  hash: FIRST_HASH,
};

it('records only values that cannot be secrets', () => {
  const spec = { image: 'web:1', env: { name: 'secret' }, command: ['login -p secret', 'secret'] };
  expect(detailsOf({ password: 'secret', replicas: 2, spec }).join(' ')).toBe(
    'replicas=2 image=web:1 command=login password env',
  );
});

it('makes hostile text harmless in terminals and spreadsheets', () => {
  expect(sanitize({ ...entry, target: '\x1b\n\u202e'.repeat(999) }).target).toBe('?'.repeat(256));
  expect(csvLine({ ...entry, target: '=run("x")' })).toContain(`,"'=run(""x"")",`);
});

it('hides the entries of a deleted team from a new team with its name', () => {
  const isReadable = (createdAt: string) => matches(entry, { limit: 1, readableTeams: [{ name: 'red', createdAt }] });
  expect(['2030-01-01', '2030-01-03'].map(isReadable)).toEqual([true, false]);
});

it('never deletes accepted requests to make space for refused ones', () => {
  const file = (kind: ChainKind, index: number) =>
    segmentOf({ name: segmentName(hostId, kind, index, index), sizeBytes: SEGMENT_BYTES_MAX }) ?? [];
  const refused = Array.from({ length: 257 }, (_, index) => file('refused', index + 2));
  expect(overLimit([file('accepted', 1), ...refused].flat())).toEqual([refused[0]]);
});
