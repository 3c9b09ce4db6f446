import type { HostId, MeshId } from '../../../protocol/ids.ts';
import type { EventStreams } from './event-stream.ts';
import type { Api } from './typed.ts';

/** Identifies the member that serves the API, and summarizes its view of the mesh. */
export interface ServingMember {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly meshId: MeshId;
  readonly agentVersion: string;
  /** Returns how many members are admitted and how many of them this member sees alive. */
  view(): {
    readonly alive: number;
    readonly members: number;
    readonly isolated: boolean;
    readonly evicted: boolean;
    readonly catalogFullness?: number;
    readonly pausedAt?: string;
  };
  /** Returns the API addresses of some members that stay, if this one is cordoned or was removed. */
  alternatives(): readonly string[];
  /** Checks whether this member has met a record that it still cannot read. */
  hasUnreadableRecords(): boolean;
}

/** What routes can use. `P` is the part of the platform that they need. */
export interface RouteContext<P> {
  readonly platform: P;
  readonly streams: EventStreams;
}

/** Registers the routes of one resource. */
export type Routes<P> = (app: Api, context: RouteContext<P>) => void;
