import { exitCodes } from '../../protocol/errors.ts';
import { runAgentCommand } from './commands/foundation/agent.ts';
import { type Io, outputStream } from './io.ts';
import { run } from './run.ts';

/** Calls back on the first Ctrl-C. A second Ctrl-C ends the process immediately, even if the command hangs. */
function onInterrupt(callback: () => void): () => void {
  const first = () => {
    process.once('SIGINT', () => process.exit(exitCodes.interrupted));
    callback();
  };
  process.once('SIGINT', first);
  return () => process.removeListener('SIGINT', first);
}

const io: Io = {
  env: process.env,
  out: outputStream(process.stdout),
  err: outputStream(process.stderr),
  in: process.stdin,
  onInterrupt,
  onResize: (callback) => {
    process.stdout.on('resize', callback);
    return () => process.stdout.removeListener('resize', callback);
  },
};

// `shoal ps | head -1` closes the pipe early, which is not an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(exitCodes.ok);
  throw error;
});

const [command, ...args] = process.argv.slice(2);
// `shoal agent` bypasses commander, which would take its --token-file for the global flag.
const isAgentCommand = command === 'agent' && args[0] !== undefined && !/^(-h|--help|help|restore)$/.test(args[0]);
process.exitCode = isAgentCommand ? await runAgentCommand(args, io) : await run(process.argv.slice(2), io);
