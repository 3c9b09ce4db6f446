import { expect, it } from 'vitest';
import { affectedPart } from '../../../../agent/traffic/network/core/kernel-events.ts';
import { BRIDGE, TUNNEL } from '../../../../agent/traffic/network/core/network-state.ts';

it.each([
  [`4: veth12ab34c@if3: <BROADCAST,UP,LOWER_UP> mtu 1500 master ${BRIDGE} state UP hairpin off`, 'bridge'],
  [`4: veth12ab34c@if3: <BROADCAST,UP,LOWER_UP> mtu 1500 master ${BRIDGE} state UP hairpin on`, undefined],
  [`2: ${BRIDGE}: <BROADCAST,UP> mtu 1500 state UP nf_call_iptables 1 nf_call_ip6tables 1`, undefined],
  [`4: veth12ab34c@NONE: <BROADCAST> mtu 1500 master ${BRIDGE} state DOWN`, undefined],
  ['4: veth12ab34c@if3: <BROADCAST,UP> mtu 1500 master docker0 state UP hairpin off', undefined],
  [`2: ${BRIDGE}: <NO-CARRIER,BROADCAST,UP> mtu 1500 state DOWN`, 'bridge'],
  [`2: ${BRIDGE}    inet 10.9.0.1/24 scope global`, 'all'],
  [`Deleted 2: ${BRIDGE}: <BROADCAST,UP> mtu 1500`, 'all'],
  [`5: ${TUNNEL}: <POINTOPOINT,UP> mtu 1200`, 'all'],
  ['3: br-0123456789ab: <BROADCAST,UP,LOWER_UP> mtu 1500 state UP', undefined],
  ['3: br-0123456789ab    inet 172.18.0.1/16 scope global', 'all'],
  ['Deleted blackhole 10.9.0.0/16 proto 211', 'all'],
  ['delete rule ip shoal forward handle 2', 'table'],
  ['delete rule ip shoal apps_10_9_0_1 handle 2', undefined],
  ['delete rule bridge shoal prerouting handle 2', 'ports'],
  ['delete rule ip filter FORWARD handle 2', 'all'],
  ['add rule ip shoal forward accept', 'table'],
  ['add rule ip shoal apps_10_9_0_1 accept', undefined],
  ['insert rule ip filter FORWARD counter packets 0 bytes 0 jump DOCKER-USER', undefined],
  ['# new generation 7 by process 812 (nft)', undefined],
  ['# ERROR: We lost some netlink events!', 'all'],
])('after "%s", checks %s', (line, part) => {
  expect(affectedPart(line)).toBe(part);
});
