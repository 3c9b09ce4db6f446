import type { MachineStatus } from './core/advance-reboot.ts';

export interface Order {
  /** Identifies the order, so that it is carried out once. */
  readonly id: string;
  readonly action: 'upgrade' | 'reboot';
  /** A reboot happens only while the machine has this boot ID. */
  readonly bootId: string;
}

/** The service outside the agent's sandbox that upgrades this machine's packages and reboots it. */
export interface Maintainer {
  status(): Promise<Omit<MachineStatus, 'result'>>;
  /** Returns the outcome of an order, or `busy` while the service works on any order. */
  resultOf(id: string): Promise<MachineStatus['result'] | 'busy'>;
  request(order: Order): Promise<void>;
}
