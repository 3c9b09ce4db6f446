export interface Order {
  /** Identifies the order, so that it is carried out once. */
  readonly id: string;
  readonly action: 'upgrade' | 'reboot';
  /** A reboot happens only while the machine has this boot ID. */
  readonly bootId: string;
}

/** What a host says about its machine. */
export interface MachineStatus {
  readonly bootId: string;
  readonly isSupported: boolean;
  readonly needsReboot: boolean;
  /** The outcome of the order in the same call, once it has one. */
  readonly result?: { readonly failure?: string };
}

/** The service outside the agent's sandbox that upgrades this machine's packages and reboots it. */
export interface Maintainer {
  status(): Promise<Omit<MachineStatus, 'result'>>;
  /** Returns the outcome of an order, or `busy` while the service works on any order. */
  resultOf(id: string): Promise<MachineStatus['result'] | 'busy'>;
  request(order: Order): Promise<void>;
}
