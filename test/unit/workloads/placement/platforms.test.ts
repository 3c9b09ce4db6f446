import { expect, it } from 'vitest';
import { platformMismatch } from '../../../../agent/workloads/placement/core/platforms.ts';

it.each([
  [{ arch: 'amd64' }, ['linux/amd64'], true],
  [{ arch: 'amd64' }, ['linux/arm64'], false],
  [{ arch: 'amd64' }, ['windows/amd64'], false],
  [{ arch: 'amd64' }, ['linux/arm64', 'linux/386'], true],
  [{ arch: 'arm64' }, ['linux/arm/v7'], true],
  [{ arch: 'arm' }, ['linux/arm64/v8'], false],
  [{ arch: 'amd64', emulates: 'riscv64, arm64' }, ['linux/arm64/v8'], true],
  [{ arch: 'amd64' }, [], true],
  [{}, ['linux/arm64'], true],
])('a Linux host with labels %j can run %j: %s', (labels, platforms, canRun) => {
  expect(platformMismatch({ os: 'linux', ...labels }, platforms) === undefined).toBe(canRun);
});
