import type { LossyAction, SafeAction } from '../../../protocol/health/actions.ts';
import type { ProblemKind } from '../../../protocol/health/problem-kinds.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import type { Actor, Resource } from '../catalog/core/permission.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { definePoint } from '../lib/extensions.ts';
import type { MeshView } from './mesh-view.ts';

/** A problem as a check reports it. `agent/health/problems` adds the start time and the output, and masks secrets. */
export interface Finding {
  readonly kind: ProblemKind;
  /** The default is `STACK/APP`, or else the stack, the host or the mesh. */
  readonly subject?: string | undefined;
  /** Tells apart the problems of one kind and subject. */
  readonly key?: string;
  readonly stack?: string | undefined;
  readonly app?: string | undefined;
  /** The team that is told about a problem without a stack, and whose share of the list it uses. */
  readonly team?: string | undefined;
  /** The host that has the problem, or whose loss causes it. */
  readonly hostId?: HostId | undefined;
  /** Readers of this see the problem. The default is its stack, or else the mesh. */
  readonly resource?: Resource | undefined;
  /** Decides who sees the problem, if no resource says that. */
  readonly isVisibleTo?: (actor: Actor) => boolean;
  readonly operationId?: string | undefined;
  readonly message: Message;
  readonly evidence?: Message | undefined;
  /** True if the evidence was masked before it was stored. It can then be shown after its stack or app is gone. */
  readonly isMasked?: boolean;
  /** Whose last lines complete the evidence. */
  readonly output?:
    | { readonly container: string }
    | { readonly stack: string; readonly app: string }
    | { readonly run: Run }
    | { readonly buildId: string }
    | undefined;
  /** What runs now, if the message and the effects do not say that. */
  readonly outcome?: Message | undefined;
  /** What to change, if the next step alone does not say that. */
  readonly advice?: Message | undefined;
  /** Replaces the next step of its kind. */
  readonly next?: SafeAction;
  /** A step that can lose data. `message` says when it is needed, and what it discards. */
  readonly lastResort?: { readonly message: Message; readonly action: LossyAction } | undefined;
  /** The version of its app that has the problem. The default is the deployed one. */
  readonly version?: number | undefined;
  /** The apps of its stack whose problems it explains. */
  readonly affects?: readonly string[] | undefined;
  /** Other problems that are its effects, of any stack. */
  readonly explains?: readonly Pick<Finding, 'kind' | 'stack' | 'key'>[];
  /** When a single failure happened. Absent for a lasting condition. A failure needs a `key` that is unique in the mesh. */
  readonly at?: string;
  /** True for a failure that is no longer listed. Channels still get it, so that a quick retry does not hide it. */
  readonly isOver?: boolean;
  /** True while maintenance, or another choice of a user, explains it. Its severity is then `info`. */
  readonly isPlanned?: boolean;
  /** True while channels should not get it, because another message covers it, such as that about its lost host. */
  readonly isIncluded?: boolean;
}

/** What every check can read. */
export interface CheckedState {
  readonly records: CatalogView;
  readonly view: MeshView;
  readonly nowMs: number;
  /** Returns the time since a stored time, without the steps of this host's clock. */
  ageMs(at: string | number): number;
}

/** A check does no I/O and reads only what all members know, so that each of them lists the same problems. */
export type ProblemCheck = (state: CheckedState) => Iterable<Finding>;

export const problemCheck = definePoint<ProblemCheck>({
  name: 'hosts.problemCheck',
  description: 'Finds problems in the catalog and the host records',
});

export const timedProblemCheck = definePoint<ProblemCheck>({
  name: 'hosts.timedProblemCheck',
  description: 'Finds problems that time alone can start, such as an overdue backup, and so also runs in an idle mesh',
});

/** Returns one message for each kind of data that the mesh would lose with a host. It names the data, and says how to keep it. */
export type LastCopies = (hostId: HostId, signal: AbortSignal) => Promise<readonly Message[]>;

export const lastCopies = definePoint<LastCopies>({
  name: 'hosts.lastCopies',
  description: 'Finds the data that only one host has, which prevents the removal of that host unless it is forced',
});
