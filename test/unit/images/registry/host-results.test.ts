import { expect, it } from 'vitest';
import {
  batchSummary,
  combinedError,
  failuresOf,
  type HostResult,
} from '../../../../agent/images/registry/core/host-results.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';

const reason = msg('images.registry-disabled');
const done: HostResult = { hostName: 'h0', state: 'done', bytes: 1_024 };
const failed = (code: string, index: number): HostResult => ({
  hostName: `h${index + 1}`,
  state: 'failed',
  code,
  ...toDetail(reason),
});
const errorOf = (...codes: string[]) =>
  combinedError([failuresOf([done, ...codes.map(failed)], [])], codes.length + 1, 'image-not-found');

it.each([
  [[], undefined],
  [['host-unreachable'], 'host-unreachable'],
  [['host-unreachable', 'timeout'], 'timeout'],
  [['timeout', 'not-ready'], 'image-not-found'],
])('combines the errors %j of hosts as %s', (codes, code) => {
  expect(errorOf(...codes)?.code).toBe(code);
});

it('keeps the coded error of each host, so that clients can translate it', () => {
  expect(errorOf('not-ready')?.message).toContain('1 of 2 hosts failed.\nh1: Cannot pull');
  expect(JSON.stringify(errorOf('not-ready')?.codedMessage)).toContain(reason.code);
});

it('names the hosts that have failed in a batch', () => {
  expect(toDetail(batchSummary([done, done, failed('timeout', 0)])).detail).toMatch(
    /^2.* in total, and 1 host has failed: h1$/,
  );
});
