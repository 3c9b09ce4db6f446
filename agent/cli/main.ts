import { readFile } from 'node:fs/promises';
import { exitCodes } from '../../protocol/errors.ts';
import { type Io, outputStream } from './io.ts';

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
  // Most commands read no input, and opening it takes time.
  get in() {
    return process.stdin;
  },
  onInterrupt,
  readMeminfo: () => readFile('/proc/meminfo', 'utf8').catch(() => ''),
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
const running = isAgentCommand
  ? import('./commands/foundation/agent.ts').then(({ runAgentCommand }) => runAgentCommand(args, io))
  : import('./run.ts').then(({ run }) => run(process.argv.slice(2), io));
// A top-level await would stop the bundler from merging small files.
process.exitCode = exitCodes.failed;
void running.then((exitCode) => {
  process.exitCode = exitCode;
});
