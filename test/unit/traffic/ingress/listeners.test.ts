import { expect, it } from 'vitest';
import { replacedRoutes } from '../../../../agent/traffic/ingress/core/encode-state.ts';
import {
  canBind,
  formatListeners,
  parseHostSockets,
  parseListeners,
} from '../../../../agent/traffic/ingress/core/listeners.ts';
import type { ProxyRoute } from '../../../../agent/traffic/ingress/core/proxy-state.ts';

const host = parseHostSockets({
  tcp: [
    '  sl  local_address rem_address   st tx_queue rx_queue',
    '   0: 0100007F:0050 00000000:0000 0A 00000000:00000000',
    '   1: 0100007F:7530 0100007F:0050 01 00000000:00000000',
    '',
  ].join('\n'),
  tcp6: `   0: ${'0'.repeat(32)}:01BB ${'0'.repeat(32)}:0000 0A 00000000:00000000\n`,
  fibTrie: [
    '     |-- 10.200.2.0',
    '        /23 link UNICAST',
    '     |-- 10.200.2.1',
    '        /32 link UNICAST',
    '        /32 host LOCAL',
  ].join('\n'),
});

it.each([
  [{ port: 80 }, false],
  [{ port: 443 }, false],
  [{ port: 30_000 }, true],
  [{ port: 30_000, address: '10.200.2.1' }, true],
  [{ port: 30_000, address: '10.200.2.0' }, false],
])('canBind(%o) is %s', (listener, expected) => {
  expect(canBind(listener, host)).toBe(expected);
});

it.each([true, false])('reads back the listeners that it writes (IPv6: %s)', (hasIpv6) => {
  const listeners = [{ port: 80 }, { port: 443, isTls: true }, { port: 30_000, address: '10.200.2.1' }];
  const text = formatListeners({ servesNames: true, routes: [], certificates: [] }, listeners, hasIpv6).listeners;
  expect(text.includes('listen [::]:443 ssl http2 ')).toBe(hasIpv6);
  expect(parseListeners(text)).toEqual(listeners.map(({ isTls: _, ...listener }) => listener));
});

it('loads the locations for body limits with the first route that has one, and then keeps them', () => {
  const route = { id: 'rt_1', maxBodyBytes: 0 } as ProxyRoute;
  const unlimited = { servesNames: true, routes: [route], certificates: [] };
  const limited = { ...unlimited, routes: [{ ...route, maxBodyBytes: 1_024 }] };
  expect(formatListeners(unlimited, [], true).listeners).toBe('');
  // An update of single routes would not reload nginx.
  expect(replacedRoutes(unlimited, limited)).toBeUndefined();
  const loaded = formatListeners(limited, [], true);
  expect(loaded.listeners).toContain('body-limits.conf');
  expect(formatListeners(unlimited, [], true, loaded)).toEqual(loaded);
});
