import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';

// Serves the console from its sources, with live reload, on the simulated company of demo/. `npm run dev` runs it.

const ROOT = join(import.meta.dirname, '..');
const DEFAULT_PORT = 7480;

function parsePort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new InvalidArgumentError('Use 1 to 65535.');
  return port;
}

const { port } = new Command('npm run dev --')
  .description('Serves the console with live reload, on a simulated mesh.')
  .option('--port <number>', 'listen on this port of loopback, or on the next free one', parsePort, DEFAULT_PORT)
  .parse()
  .opts<{ port: number }>();

const print = (text: string) => process.stdout.write(`${text}\n`);
const printStep = (step: string) => print(`${process.uptime().toFixed(0).padStart(4)} s  ${step}`);

print('Setting up the simulated mesh of a small company.');
printStep('Loading the agent');
// These take seconds to load, which the first lines and --help do not have to wait for.
const { startDemo } = await import('./demo/demo-mesh.ts');
const { ADMIN, PASSWORD } = await import('./demo/company.ts');
const { createPowerSwitches } = await import('./demo/power-switches.ts');
const { demoPlugin } = await import('./demo/demo-plugin.ts');
const { createServer } = await import('vite');

const demo = await startDemo({ onStep: printStep });
printStep('Starting the development server');
const server = await createServer({
  configFile: join(ROOT, 'console/vite.config.ts'),
  cacheDir: join(ROOT, '.cache/vite'),
  clearScreen: false,
  plugins: [demoPlugin(await createPowerSwitches(demo))],
  server: { host: '127.0.0.1', port },
});
await server.listen();

print(`
Open this link. It signs you in to the console:

  http://localhost:${server.config.server.port}/sign-in#${demo.token}

This mesh is simulated. The agents are real code, but no container runs, the apps' URLs do not open, and nothing is saved.
For real hosts, run "sudo scripts/try" on Linux.

- Switch a host off in the banner at the top of the page, and watch its apps move.
- Edit a file in console/, and the page reloads. After a change to the agent, start this command again.
- If you sign out, sign in as "${ADMIN}" with the password "${PASSWORD}".

Press Ctrl-C to stop.`);
