import { describe, expect, it } from 'vitest';
import { formatAge, formatDateTime, formatElapsed } from '../../../console/format/time.ts';
import {
  formatBytes,
  formatCores,
  parseBytes,
  parseCores,
  parseDurationOrSeconds,
  writeBytes,
  writeDuration,
} from '../../../protocol/units.ts';

const KiB = 1024;

describe('quantities', () => {
  it.each([
    [0, '0 B'],
    [1_023, '1023 B'],
    [KiB, '1 KiB'],
    [1.5 * KiB, '1.5 KiB'],
    [256 * KiB ** 2, '256 MiB'],
    [123.4 * KiB ** 3, '123 GiB'],
    [KiB ** 6, '1024 PiB'],
  ])('%s bytes are %s', (bytes, text) => expect(formatBytes(bytes)).toBe(text));

  it.each([
    ['512m', 512 * KiB ** 2],
    ['1.5 GiB', 1.5 * KiB ** 3],
    [' 7 ', 7],
    ['2T', 2 * KiB ** 4],
    ['', undefined],
    ['-1', undefined],
    ['1e9', undefined],
    ['12 cats', undefined],
  ])('"%s" is parsed as %s', (text, bytes) => expect(parseBytes(text)).toBe(bytes));

  it('sizes round-trip through a form field', () => {
    for (const bytes of [1, 1_000, KiB, 6 * KiB ** 2, 3 * KiB ** 3, KiB ** 3 + 1]) {
      expect(parseBytes(writeBytes(bytes))).toBe(bytes);
    }
  });

  it('millicores are formatted as cores and parsed back', () => {
    expect(formatCores(250)).toBe('0.25');
    expect(formatCores(4_000)).toBe('4');
    expect([0, 0.5, 1, 1.23, 12.34, 123.4].map(formatCores)).toEqual([
      '0',
      '0.0005',
      '0.001',
      '0.0012',
      '0.012',
      '0.12',
    ]);
    expect(parseCores('0.25')).toBe(250);
    expect(parseCores('half')).toBeUndefined();
  });
});

describe('times', () => {
  it.each([
    [-5_000, '0s'],
    [12_000, '12s'],
    [184_000, '3m 4s'],
    [45 * 60_000, '45m'],
    [47 * 3_600_000, '47h'],
    [8 * 86_400_000, '8d'],
  ])('%s ms are %s', (ms, text) => expect(formatElapsed(ms)).toBe(text));

  it.each([
    [-5_000, '0s ago', '0秒前'],
    [184_000, '3m ago', '3分钟前'],
    [86_399_000, '23h ago', '23小时前'],
    [86_400_000, '1d ago', '1天前'],
  ])('an age of %s ms is %s', (ms, en, zh) => {
    const at = new Date(0).toISOString();
    expect([formatAge(at, ms, 'en'), formatAge(at, ms, 'zh')]).toEqual([en, zh]);
  });

  it('an invalid timestamp has no age, and is shown unchanged', () => {
    expect(formatAge('soon', 0, 'en')).toBe('');
    expect(formatDateTime('soon', 'en')).toBe('soon');
  });
});

it('durations round-trip through a form field, and a bare number is seconds', () => {
  for (const ms of [0, 1, 500, 2_000, 90_000, 300_000, 3_600_000, 86_400_000]) {
    expect(parseDurationOrSeconds(writeDuration(ms))).toBe(ms);
  }
  expect(parseDurationOrSeconds('1.5')).toBe(1_500);
  expect(parseDurationOrSeconds('soon')).toBeUndefined();
});
