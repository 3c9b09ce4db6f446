import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { cidr } from './literals.ts';
import { firstAddressOf, maskOf } from './nat-rules.ts';
import { BRIDGE, type NetworkState, TUNNEL } from './network-state.ts';
import { chain, type NftObject, set } from './nft-table.ts';

/**
 * Renders the rules by which the receiver decides on every packet from a worker, by chain. WireGuard limits a worker to the source
 * addresses of its subnet, also on a relay. The set lists the members, so a peer that is being removed counts as a worker.
 */
export function workerFilter({ peers, subnet }: NetworkState) {
  const isFromWorker = `iifname "${TUNNEL}" ip saddr & ${maskOf(subnet)} != @members`;
  const members = peers.flatMap((peer) => (peer.isWorker ? [] : firstAddressOf(peer.subnet)));
  const toGateway = `ip daddr ${gatewayOf(cidr(subnet))}`;
  const objects: NftObject[] = [
    ...set('members', 'ipv4_addr', members),
    chain('worker_input', [
      'ct direction reply return',
      // A refusal is enough for a probe of the tunnel.
      `${toGateway} tcp dport 53 reject with tcp reset`,
      `${toGateway} icmp type echo-request goto allow`,
      'drop',
    ]),
    // Open connections are checked too, so they end when the worker loses its replica.
    chain('worker_forward', [
      'ct direction reply return',
      `ct state != invalid oifname "${BRIDGE}" ip daddr vmap @containers`,
      'drop',
    ]),
  ];
  return {
    objects,
    guardIn: `${isFromWorker} ip daddr != ${cidr(subnet)} drop`,
    input: `${isFromWorker} jump worker_input`,
    forward: `${isFromWorker} jump worker_forward`,
  };
}
