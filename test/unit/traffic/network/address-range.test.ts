import { expect, it } from 'vitest';
import { findOverlappingRoute, isUsableRange } from '../../../../agent/traffic/network/core/address-range.ts';

it.each(['10.0.0.0/8', '10.208.0.0/12', '100.64.0.0/10', '192.168.7.0/24'])('a mesh can use %s', (range) => {
  expect(isUsableRange(range)).toBe(true);
});

it.each([
  '10.0.0.0/7',
  '10.0.0.0/25',
  '10.1.0.0/8',
  '10.0.0.0',
  '10.256.0.0/16',
  '010.0.0.0/8',
  '127.0.0.0/8',
  '224.0.0.0/8',
  'x/8',
])('a mesh cannot use %s', (range) => {
  expect(isUsableRange(range)).toBe(false);
});

it.each([
  ['10.0.0.0/8', 'tun0', true],
  ['10.210.3.0/24', 'eth1', true],
  ['10.223.255.255', 'eth1', true],
  ['10.224.0.0/12', 'eth1', false],
  ['0.0.0.0/0', 'eth0', false],
  ['0.0.0.0/1', 'tun0', false],
  ['10.208.0.0/12', 'shoalwg', false],
  ['10.208.2.0/23', 'shoal0', false],
])('a route to %s on %s conflicts with 10.208.0.0/12: %s', (destination, device, isConflict) => {
  expect(findOverlappingRoute('10.208.0.0/12', [{ destination, device }]) !== undefined).toBe(isConflict);
});
