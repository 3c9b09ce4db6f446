import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { byId } from '../../../../agent/traffic/network/core/network-model.ts';
import type {
  NetworkApp,
  NetworkContainer,
  NetworkState,
} from '../../../../agent/traffic/network/core/network-state.ts';
import { SocketDataplane } from '../../../../agent/traffic/network/socket-dataplane.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import { waitFor } from '../../../framework/wait.ts';
import { Namespace } from './namespaces.ts';

const BIN = resolve(import.meta.dirname, '../../../../bin');
export const { signal } = new AbortController();
export const PATIENTLY = { timeout: 60_000, interval: 50 };
/** The address of the router that connects the hosts, and stands for the rest of the world. */
export const OUTSIDE = '192.0.2.254';
const HOME_LAN = '192.168.1';

/** What Docker 28 sets up for a bridge network whose containers may not talk to each other. */
const DOCKER_RULES = `
  iptables -P FORWARD DROP
  iptables -A FORWARD -o shoal0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
  iptables -A FORWARD -i shoal0 ! -o shoal0 -j ACCEPT
  iptables -A FORWARD -i shoal0 -o shoal0 -j DROP`;

/** A namespace that runs the real launchers. */
export class Host {
  readonly namespace: Namespace;
  readonly id: HostId;
  readonly address: string;
  readonly subnet: string;
  readonly gateway: string;
  readonly directory = mkdtempSync(join(tmpdir(), 'shoal-dataplane-'));
  readonly dataplane = new SocketDataplane(this.directory);
  service: ReturnType<Namespace['start']>;
  wireguard: ReturnType<Namespace['start']>;
  publicKey = '';

  constructor(number: number, namespace: Namespace) {
    this.namespace = namespace;
    this.id = `host${number}` as HostId;
    this.address = `192.0.2.${number}`;
    this.subnet = `10.208.${number}.0/24`;
    this.gateway = `10.208.${number}.1`;
    this.wireguard = this.startWireguard();
    this.service = this.startService();
  }

  startWireguard() {
    this.wireguard = this.namespace.start([join(BIN, 'shoal-wireguard')]);
    return this.wireguard;
  }

  startService() {
    this.service = this.namespace.start([join(BIN, 'shoal-network')], { SHOAL_NETWORK_DIR: this.directory });
    return this.service;
  }

  status() {
    return waitFor('the network service', () => this.dataplane.status(signal));
  }
}

export type Container = NetworkContainer & { readonly namespace: Namespace };

/** Hosts and containers made of network namespaces and veth pairs. */
export class Testbed {
  readonly outside: Namespace;
  readonly #namespaces: Namespace[];
  readonly #hosts: Host[] = [];
  readonly #containers: Container[] = [];

  private constructor(outside: Namespace) {
    this.outside = outside;
    this.#namespaces = [outside];
  }

  static async create(): Promise<Testbed> {
    const outside = await Namespace.create();
    await outside.sh(`ip link add lan up type bridge; ip address add ${OUTSIDE}/24 dev lan`);
    await outside.serve('outside');
    return new Testbed(outside);
  }

  /** Adds a NAT router with the address `198.51.NUMBER.2`. It is one hop from the others, and tracks packets that it did not ask for. */
  async addRouter(number: number): Promise<Namespace> {
    const router = await this.#addNamespace();
    await this.outside.sh(`
      ip link add router${number} up type veth peer name wan netns ${router.pid}
      ip address add 198.51.${number}.1/24 dev router${number}; echo 1 >/proc/sys/net/ipv4/ip_forward`);
    await router.sh(`
      ip address add 198.51.${number}.2/24 dev wan; ip link set wan up; ip route add default via 198.51.${number}.1
      ip link add lan up type bridge; ip address add ${HOME_LAN}.254/24 dev lan; echo 1 >/proc/sys/net/ipv4/ip_forward
      iptables -t nat -A POSTROUTING -o wan -j MASQUERADE`);
    return router;
  }

  async addHost(number: number, router?: Namespace): Promise<Host> {
    const namespace = await this.#addNamespace();
    const [gateway, lan] = router ? [router, HOME_LAN] : [this.outside, '192.0.2'];
    await gateway.sh(`ip link add host${number} up master lan type veth peer name eth0 netns ${namespace.pid}`);
    await namespace.sh(`
      ip address add ${lan}.${number}/24 dev eth0; ip link set eth0 up; ip route add default via ${lan}.254
      echo 1 >/proc/sys/net/ipv4/ip_forward
      echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter
      echo 0 >/proc/sys/net/bridge/bridge-nf-call-iptables`);
    const host = new Host(number, namespace);
    this.#hosts.push(host);
    await namespace.serve(host.id);
    host.publicKey = (await host.status()).publicKey;
    return host;
  }

  /** Does what Docker does when it creates the network. */
  async addBridge({ namespace, gateway }: Host): Promise<void> {
    await namespace.sh(`ip link add shoal0 up type bridge; ip address add ${gateway}/24 dev shoal0 ${DOCKER_RULES}`);
  }

  async addContainer(host: Host, name: string, last: number, fields: Partial<NetworkContainer>): Promise<Container> {
    const namespace = await this.#addNamespace();
    const address = host.gateway.replace(/1$/, `${last}`);
    await host.namespace.sh(`
      ip link add veth${last} up master shoal0 type veth peer name eth0 netns ${namespace.pid}
      iptables -t raw -A PREROUTING -d ${address} ! -i shoal0 -j DROP`);
    await namespace.sh(
      `ip address add ${address}/24 dev eth0; ip link set eth0 up; ip route add default via ${host.gateway}`,
    );
    await namespace.serve(name);
    const container = { ...containerOf(host, name, address), ...fields, namespace };
    this.#containers.push(container);
    return container;
  }

  stateOf(host: Host, fields: Partial<NetworkState> = {}): NetworkState {
    const peers = this.#hosts.filter((other) => other !== host);
    return {
      range: '10.208.0.0/12',
      appAddressRange: '10.216.0.0/13',
      subnet: host.subnet,
      port: 7423,
      mtu: 1_420,
      peers: peers.map(({ id, publicKey, address, subnet }) => ({
        hostId: id,
        publicKey,
        subnet,
        endpoint: `${address}:7423`,
        isLost: false,
      })),
      containers: this.#containers.map(({ namespace: _namespace, ...container }) => container).sort(byId),
      apps: [],
      portForwards: [],
      proxyRedirects: [],
      ...fields,
    };
  }

  /** Applies a state to all hosts, one after the other. */
  async apply(fields: Partial<NetworkState> = {}): Promise<void> {
    for (const host of this.#hosts) await host.dataplane.apply(this.stateOf(host, fields), signal);
  }

  destroy(): void {
    for (const namespace of this.#namespaces) namespace.destroy();
    for (const { directory } of this.#hosts) rmSync(directory, { recursive: true, force: true });
  }

  async #addNamespace(): Promise<Namespace> {
    const namespace = await Namespace.create();
    this.#namespaces.push(namespace);
    return namespace;
  }
}

export const containerOf = (host: Host, name: string, address: string): NetworkContainer => ({
  id: name as ContainerId,
  hostId: host.id,
  address,
  networks: [],
  isInternal: false,
  isHostMode: false,
  stack: 'shop',
  app: name,
  cluster: 'main',
  replica: 0,
  version: 1,
  isReady: true,
});

/** Returns the app `shop/APP` on the network `a`. */
export const networkAppOf = (
  app: string,
  address: string,
  endpoints: readonly (NetworkContainer & { readonly weight?: number })[],
): NetworkApp => ({
  stack: 'shop',
  app,
  address,
  networks: [{ name: 'a' }],
  endpoints: endpoints.map(({ id, hostId, address, weight = 1 }) => ({
    containerId: id,
    hostId,
    address,
    weight,
    replica: 0,
    version: 1,
    isCanary: false,
  })),
});
