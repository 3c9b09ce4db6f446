import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { comingWindow } from '../../../../agent/fleet/reboots/core/decisions.ts';
import type { Order } from '../../../../agent/fleet/reboots/maintainer.ts';
import { systemMaintainer } from '../../../../agent/fleet/reboots/system-maintainer.ts';

const SCRIPT = join(import.meta.dirname, '../../../../bin/shoal-reboot');

/** Runs the script for an order, with `body` as the code of dpkg, apt-get and systemctl. */
async function carryOut(order: Partial<Order>, body = '') {
  using root = mkdtempDisposableSync(join(tmpdir(), 'shoal-reboot-'));
  const [folder, log] = [join(root.path, 'var/lib/shoal/reboot'), join(root.path, 'calls')];
  mkdirSync(folder, { recursive: true });
  writeFileSync(log, '');
  for (const name of ['dpkg', 'apt-get', 'systemctl', 'sleep'])
    writeFileSync(join(root.path, name), `#!/bin/sh\necho ${name} $1 >>${log}\nlog=${log}\n${body}\n`, { mode: 0o755 });
  const maintainer = systemMaintainer(folder);
  await maintainer.request({ id: 'op.1', action: 'reboot', bootId: (await maintainer.status()).bootId, ...order });
  expect(await maintainer.resultOf('op.1')).toBe('busy');
  execFileSync(SCRIPT, { env: { SHOAL_REBOOT_ROOT: root.path, PATH: `${root.path}:/usr/bin:/bin` } });
  return { result: await maintainer.resultOf('op.1'), calls: readFileSync(log, 'utf8').split('\n').slice(0, -1) };
}

it('reboots only during the boot that the request names', async () => {
  expect(await carryOut({})).toEqual({ result: {}, calls: ['systemctl reboot'] });
  expect((await carryOut({ bootId: 'earlier' })).calls).toEqual([]);
  expect((await carryOut({}, 'echo inhibited; exit 1')).result).toEqual({ failure: 'inhibited' });
});

it("waits for apt's lock, and reports other errors at once", async () => {
  const locked = '[ "$1" != update ] || grep -q sleep $log || { echo "E: Could not get lock"; exit 100; }';
  expect(await carryOut({ action: 'upgrade' }, locked)).toEqual({
    result: {},
    calls: ['dpkg --force-confdef', 'apt-get update', 'sleep 5', 'apt-get update', 'apt-get upgrade'],
  });
  const full = '[ "$1" != upgrade ] || { echo "E: No space"; echo more; exit 100; }';
  expect((await carryOut({ action: 'upgrade' }, full)).result).toEqual({ failure: 'E: No space' });
});

it.each([
  ['2030-03-23T22:00:00Z', '2030-03-23T22:30:00.000Z', false],
  ['2030-03-24T01:00:00Z', '2030-03-23T22:30:00.000Z', true],
  ['2030-03-31T12:00:00Z', '2030-04-06T21:30:00.000Z', false],
])('at %s, a window across midnight opens at %s in local time', (now, opensAt, isOpen) => {
  const window = { day: 'sat', time: '23:30', timeZone: 'Europe/Berlin', durationMs: 4 * 3_600_000 } as const;
  expect(comingWindow(window, Date.parse(now))).toMatchObject({ opensAt, isOpen });
});
