import type { Duplex } from 'node:stream';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { ShellRequest, ShellSession, ShellTicket } from '../../../protocol/schemas/inspection/shell.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';

export interface ShellContext {
  readonly actor: Actor;
  readonly signal: AbortSignal;
}

/** A request to connect to a shell session. */
export interface ShellAttach {
  readonly ticket: string;
  /** The first byte of output that the client has not seen. */
  readonly offset: number;
  /** Identifies a client that reconnects. */
  readonly client?: string;
}

/** Opens shells in any container of the mesh. Methods throw ShoalError not-found, conflict, forbidden, rate-limited, host-unreachable. */
export interface ShellPlatform {
  open(container: string, request: ShellRequest, context: ShellContext): Promise<ShellTicket>;
  ticket(container: string, sessionId: string, actor: Actor): Promise<ShellTicket>;
  list(container: string, actor: Actor): Promise<readonly ShellSession[]>;
  close(container: string, sessionId: string, actor: Actor): Promise<ShellSession>;
  /**
   * Returns a stream of length-prefixed frames (`protocol/inspection/shell-frames.ts`). The ticket is the only credential.
   *
   * @param admit is told whose shares a valid ticket uses, and throws to refuse the connection
   */
  attach(container: string, sessionId: string, attach: ShellAttach, admit: (tenant: Tenant) => void): Promise<Duplex>;
}

/** What routes use of the terminal module. */
export interface TerminalApi {
  readonly shells: ShellPlatform;
}
