import type { Command } from 'commander';
import type { Listing } from './listing.ts';
import type { Session } from './session.ts';

/** Runs a command. `flags` holds the command's own flags, and `args` its positional arguments. */
export type Handler<Flags> = (session: Session, flags: Flags, args: readonly string[]) => Promise<void>;

/** Attaches a handler to a command. It is injected so that the command tree can be built without running anything. */
export type Handle = <Flags>(command: Command, handler: Handler<Flags>) => void;

/** A group of related commands. Each one is a file in `commands/`, listed in `commands/index.ts`. */
export interface CommandModule {
  /** The top-level command that these commands belong to. Without it, they are top-level commands. If it is empty, they are added after those. */
  readonly parent?: string;
  readonly add: (parent: Command, handle: Handle) => void;
  readonly listings?: readonly Listing[];
}

/** Returns the first three positional arguments. Commander has already checked that the required ones are present. */
export function positionals(args: readonly string[]): readonly [string, string, string] {
  return [args[0] ?? '', args[1] ?? '', args[2] ?? ''];
}
