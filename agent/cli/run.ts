import { type Command, CommanderError } from 'commander';
import { exitCodes } from '../../protocol/errors.ts';
import { expandAliases } from './aliases.ts';
import { CliError } from './cli-error.ts';
import type { Handle, Handler } from './command-module.ts';
import { loadCommands } from './commands/index.ts';
import { deferFlagErrors } from './flags/option.ts';
import type { Unknown } from './guesses/suggest-command.ts';
import type { Io } from './io.ts';
import { separateExecCommand } from './parse/exec-args.ts';
import { buildProgram } from './program.ts';
import { type GlobalOptions, Session } from './session.ts';
import { linesWithoutSuggestion, withSuggestion } from './suggest-name.ts';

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
        const { withFlagNames } = await import('./flags/field-errors.ts');
        throw withFlagNames(await withSuggestion(error, command, session), command);
      }
    });
  };
  // Commander's complaint is held back, because a suggestion replaces its hints.
  let complaint = '';
  const hold = (text: string) => {
    complaint += text;
  };
  const program = await buildProgram({ out: io.out, err: { ...io.err, write: hold } }, handle, argv);
  try {
    await program.parseAsync(separateExecCommand(program, expandAliases(program, argv)), { from: 'user' });
    return session?.exitCode ?? exitCodes.ok;
  } catch (thrown) {
    session ??= new Session(io, program.opts<GlobalOptions>(), listings, run);
    if (thrown instanceof CommanderError) return await reportComplaint(session, argv, thrown, complaint);
    const error = await withGuess(session, argv, toCliError(thrown, session.isTimedOut));
    session.report(error);
    return error.exitCode;
  } finally {
    session?.end();
  }
}

/** Looks for the command that a user of another tool has meant. Only an error loads the table. */
async function guess(session: Session, argv: readonly string[], unknown: Unknown): Promise<string | undefined> {
  if (session.io.confinement) return undefined;
  return (await import('./guesses/suggest-command.ts')).suggestCommand(session, argv, unknown);
}

const UNKNOWN_BY_CODE: Readonly<Record<string, Unknown>> = {
  'commander.unknownCommand': 'command',
  'commander.unknownOption': 'flag',
};

/** Prints what commander has to say, and returns the exit code. */
async function reportComplaint(session: Session, argv: readonly string[], error: CommanderError, text: string) {
  const next =
    error.exitCode === 0 ? undefined : await guess(session, argv, UNKNOWN_BY_CODE[error.code] ?? 'arguments');
  const isHelp = error.code === 'commander.help';
  session.io.err.write(next === undefined || isHelp ? text : `${text.split('\n', 1)[0]}\n`);
  if (next !== undefined) session.io.err.write(`next: ${next}\n`);
  return error.exitCode === 0 ? exitCodes.ok : exitCodes.usage;
}

async function withGuess(session: Session, argv: readonly string[], error: CliError): Promise<CliError> {
  const { exitCode, message, problem } = error;
  if (exitCode !== exitCodes.usage && exitCode !== exitCodes.notFound) return error;
  const next = await guess(session, argv, 'arguments');
  if (next === undefined) return error;
  // The exact command replaces a similar name, which may be that of another stack's app.
  const lines = linesWithoutSuggestion(error);
  return new CliError(exitCode, message, { lines, next, problem, cause: error });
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
