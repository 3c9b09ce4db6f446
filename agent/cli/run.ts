import { type Command, CommanderError } from 'commander';
import { exitCodes } from '../../protocol/errors.ts';
import { expandAliases } from './aliases.ts';
import { CliError } from './cli-error.ts';
import type { Handle, Handler } from './command-module.ts';
import { loadCommands } from './commands/index.ts';
import { withFlagNames } from './flags/field-errors.ts';
import { deferFlagErrors } from './flags/option.ts';
import type { Io } from './io.ts';
import { separateExecCommand } from './parse/exec-args.ts';
import { buildProgram } from './program.ts';
import { type GlobalOptions, Session } from './session.ts';
import { withSuggestion } from './suggest-name.ts';

const listings = async () => (await loadCommands()).flatMap((module) => module.listings ?? []);

/** Runs one command line, given without the program name, and returns its exit code. Errors are printed, not thrown. */
export async function run(argv: readonly string[], io: Io): Promise<number> {
  let session: Session | undefined;
  const handle: Handle = <Flags>(command: Command, handler: Handler<Flags>) => {
    const checkFlags = deferFlagErrors(command, io.env);
    command.action(async () => {
      checkFlags();
      session = new Session(io, command.optsWithGlobals<GlobalOptions>(), listings, run);
      session.begin();
      try {
        await handler(session, command.opts() as Flags, argumentsOf(command));
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        throw withFlagNames(await withSuggestion(error, command, session), command);
      }
    });
  };
  const program = await buildProgram(io, handle, argv);
  try {
    await program.parseAsync(separateExecCommand(program, expandAliases(program, argv)), { from: 'user' });
    return session?.exitCode ?? exitCodes.ok;
  } catch (thrown) {
    // Commander has already printed its help or its error.
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? exitCodes.ok : exitCodes.usage;
    const error = toCliError(thrown, session?.isTimedOut === true);
    (session ?? new Session(io, program.opts<GlobalOptions>(), listings, run)).report(error);
    return error.exitCode;
  } finally {
    session?.end();
  }
}

/** Returns a command's positional arguments, with variadic ones flattened. */
const argumentsOf = (command: Command): string[] => command.processedArgs.flat().filter((arg) => arg !== undefined);

function toCliError(cause: unknown, isTimedOut: boolean): CliError {
  if (cause instanceof CliError) return cause;
  if (isTimedOut) {
    return new CliError(exitCodes.timedOut, '--timeout expired; any change already submitted continues', { cause });
  }
  const message = `unexpected error: ${cause instanceof Error ? cause.message : String(cause)}`;
  return new CliError(exitCodes.failed, message, { next: 'run the command again with --debug', cause });
}
