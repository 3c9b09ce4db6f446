import { expect, it } from 'vitest';
import {
  formatBytes,
  formatBytesRoundedDown,
  formatBytesShort,
  formatCores,
  formatDuration,
  parseBytes,
  parseCores,
  parseDuration,
  parseDurationOrSeconds,
  writeBytes,
  writeCores,
  writeDuration,
} from '../../../protocol/units.ts';

const MiB = 1024 ** 2;

it.each([
  ['64m', 64 * MiB],
  ['64M', 64 * MiB],
  ['64Mi', 64 * MiB],
  ['64MiB', 64 * MiB],
  ['64MB', 64 * MiB],
  [' 1.5 GiB ', 1536 * MiB],
  ['2t', 2 * MiB * MiB],
  ['100', 100],
  ['100B', 100],
  ['64i', undefined],
  ['-1m', undefined],
  ['m', undefined],
  ['', undefined],
])('parses the size "%s" as %s', (text, bytes) => expect(parseBytes(text)).toBe(bytes));

it.each([
  [0, '0 B', '0B', '0 B', '0'],
  [1023, '1023 B', '1023B', '1023 B', '1023'],
  [256 * MiB, '256 MiB', '256M', '256 MiB', '256m'],
  [1536 * MiB, '1.5 GiB', '1.5G', '1.5 GiB', '1536m'],
  [2047 * MiB, '2.0 GiB', '2.0G', '1.9 GiB', '2047m'],
  [1024 ** 5, '1 PiB', '1024T', '1 PiB', '1024t'],
])('formats %d bytes as %s', (bytes, ...texts) => {
  expect([formatBytes, formatBytesShort, formatBytesRoundedDown, writeBytes].map((f) => f(bytes))).toEqual(texts);
  expect(parseBytes(writeBytes(bytes))).toBe(bytes);
});

it.each([
  ['0.5', 500],
  ['2', 2_000],
  [' 250m ', 250],
  ['half', undefined],
  ['-1', undefined],
])('parses "%s" cores as %s millicores', (text, cpuMilli) => expect(parseCores(text)).toBe(cpuMilli));

it.each([
  [4_000, '4', '4'],
  [126, '0.13', '0.126'],
  [1.23, '0.0012', '0.001'],
])('formats %d millicores as %s', (cpuMilli, ...texts) => {
  expect([formatCores(cpuMilli), writeCores(cpuMilli)]).toEqual(texts);
});

it.each([
  ['0', 0, 0],
  ['500ms', 500, 500],
  ['90s', 90_000, 90_000],
  ['1.5 m', 90_000, 90_000],
  ['1h30m', 5_400_000, 5_400_000],
  ['7d', 604_800_000, 604_800_000],
  ['30', undefined, 30_000],
  [' 1.5 ', undefined, 1_500],
  ['1h30', undefined, undefined],
  ['soon', undefined, undefined],
  ['', undefined, undefined],
])('parses the duration "%s" as %s ms, or %s ms if seconds are the default unit', (text, ...expected) => {
  expect([parseDuration(text), parseDurationOrSeconds(text)]).toEqual(expected);
});

it.each([
  [0, '0s', '0s'],
  [1_500, '1s', '1500ms'],
  [90_000, '1m30s', '90s'],
  [5_400_000, '1h', '90m'],
  [604_800_000, '7d', '168h'],
])('formats %d ms as %s', (ms, ...texts) => {
  expect([formatDuration(ms), writeDuration(ms)]).toEqual(texts);
  expect(parseDuration(writeDuration(ms))).toBe(ms);
});
