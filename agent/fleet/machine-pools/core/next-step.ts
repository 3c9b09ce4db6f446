import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { MachineRecord } from '../../../../protocol/schemas/fleet/machine-pool.ts';

/** A driver is ended after this time. */
export const DRIVER_MS = 120_000;
/** A machine that is not listed after this time was not created. It covers a former steward's driver, and a list that lags. */
const CREATED_MS = DRIVER_MS + 60_000;
/** How long the pool looks out for a machine that it has given up, and that may yet appear. */
const LATE_MS = 15 * 60_000;
/** A host that has joined may need this long until it takes replicas, for example to set up its network. */
export const WARM_UP_MS = 60_000;
const DELETED_MS = 30_000;
const DRAIN_MS = 15 * 60_000;
/** A host leaves the mesh if it has been down for this long, and the provider no longer has its machine. */
const GONE_MS = 5 * 60_000;

/** The host that has joined with a machine's token. */
export interface MachineHost {
  readonly hostId: HostId;
  readonly state: 'starting' | 'ready' | 'down' | 'removed';
  readonly downMs: number;
  /** A rolling reboot is working on the host, and its drain says nothing about the pool. */
  readonly isRebooting?: boolean;
  readonly drain: 'none' | 'running' | 'finished';
  /** The volume, data directory, job or build that the catalog has on the host. What the host itself reports is not used. */
  readonly keptFor: Message | undefined;
}

export interface MachineFacts {
  /** The time since the machine entered its phase. */
  readonly ageMs: number;
  readonly joinTimeoutMs: number;
  /** The machine's entry in the provider's list. It is `unknown` if the provider could not be asked. */
  readonly listed: { readonly id: string } | 'absent' | 'unknown';
  readonly host: MachineHost | undefined;
  /** Replicas are waiting for capacity that this machine could give. */
  readonly isNeeded: boolean;
}

export type Step =
  | { readonly type: 'wait'; readonly problem?: Message }
  | { readonly type: 'update'; readonly change: Partial<MachineRecord> }
  /** Revokes the machine's token. If no host has used it, the machine is then deleted. */
  | { readonly type: 'give-up'; readonly failure?: Message }
  | { readonly type: 'drain' | 'undrain' | 'remove-host' | 'remove-lost-host'; readonly hostId: HostId }
  | { readonly type: 'delete'; readonly id: string }
  | { readonly type: 'forget' };

const WAIT: Step = { type: 'wait' };
const enter = (phase: MachineRecord['phase']): Step => ({ type: 'update', change: { phase } });

/** Decides what to do next for one machine. Each step can be repeated, so a new steward can continue at any point. */
export function nextStep(machine: MachineRecord, facts: MachineFacts): Step {
  const { host, listed, ageMs } = facts;
  if (host !== undefined && machine.hostId === undefined) return { type: 'update', change: { hostId: host.hostId } };
  if (typeof listed === 'object' && machine.providerId === undefined)
    return { type: 'update', change: { providerId: listed.id } };
  if (machine.phase === 'deleting') {
    if (host !== undefined && (host.state !== 'removed' || host.keptFor !== undefined)) return enter('joined');
    if (typeof listed === 'object') return { type: 'delete', id: listed.id };
    return listed === 'absent' && ageMs >= (machine.providerId ? DELETED_MS : LATE_MS) ? { type: 'forget' } : WAIT;
  }
  // A host that does not return from its reboot keeps that mark, and is then treated as any other that is down.
  const isLost = machine.phase === 'joined' && (host?.downMs ?? 0) >= GONE_MS;
  if (host?.isRebooting && host.state !== 'removed' && !isLost) return WAIT;
  if (host === undefined) return machine.phase === 'booting' ? whileBooting(machine, facts) : WAIT;
  if (machine.phase === 'booting')
    return host.state === 'ready' || host.state === 'removed' || ageMs >= facts.joinTimeoutMs ? enter('joined') : WAIT;
  return machine.phase === 'draining' ? whileDraining(machine, host, facts) : whileJoined(machine, host, facts);
}

function whileBooting({ name, providerId }: MachineRecord, { listed, ageMs, joinTimeoutMs }: MachineFacts): Step {
  if (listed === 'absent' && ageMs >= CREATED_MS)
    return { type: 'give-up', ...(providerId && { failure: msg('machine-pools.vanished', { name }) }) };
  if (ageMs < joinTimeoutMs) return WAIT;
  const minutes = Math.round(joinTimeoutMs / 60_000);
  return { type: 'give-up', failure: msg('machine-pools.not-joined', { name, minutes }) };
}

function whileJoined({ name }: MachineRecord, host: MachineHost, { listed }: MachineFacts): Step {
  const { hostId, state, keptFor } = host;
  if (state === 'removed') {
    if (listed === 'absent') return { type: 'forget' };
    if (host.drain === 'finished' && keptFor === undefined) return enter('deleting');
    return { type: 'wait', problem: msg('machine-pools.removed-by-force', { name }) };
  }
  if (listed === 'absent') {
    if (host.downMs >= GONE_MS && keptFor === undefined) return { type: 'remove-lost-host', hostId };
    return { type: 'wait', problem: msg('machine-pools.not-listed', { name }) };
  }
  return state === 'ready' ? WAIT : { type: 'wait', problem: msg('machine-pools.unreachable', { name }) };
}

function whileDraining({ drainId }: MachineRecord, host: MachineHost, facts: MachineFacts): Step {
  const { hostId, state, drain } = host;
  if (state === 'removed') return enter(drain === 'finished' && host.keptFor === undefined ? 'deleting' : 'joined');
  const isLate = drain === 'running' && facts.ageMs >= DRAIN_MS;
  if (facts.isNeeded || host.keptFor !== undefined || state !== 'ready' || isLate)
    return drain === 'none' ? enter('joined') : { type: 'undrain', hostId };
  if (drain === 'none') return drainId === undefined ? { type: 'drain', hostId } : enter('joined');
  return drain === 'finished' && typeof facts.listed === 'object' ? { type: 'remove-host', hostId } : WAIT;
}
