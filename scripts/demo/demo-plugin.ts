import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { normalizePath, type Plugin, type ViteDevServer } from 'vite';
import { type PowerRequest, powerEvents } from './power-events.ts';
import type { PowerSwitches } from './power-switches.ts';

const BANNER = join(import.meta.dirname, 'banner.tsx');
const SIGN_IN_PAGE = join(import.meta.dirname, 'sign-in.html');

const isForApi = ({ url = '' }: IncomingMessage): boolean => /^\/(v1|livez|readyz|metrics)([/?]|$)/.test(url);

function serveApi({ middlewares, httpServer }: ViteDevServer, switches: PowerSwitches): void {
  middlewares.use((request, response, next) =>
    isForApi(request) ? switches.api().routing(request, response) : next(),
  );
  httpServer?.on('upgrade', (request, socket, head) => {
    if (isForApi(request)) switches.api().server.emit('upgrade', request, socket, head);
  });
}

function serveSignIn({ middlewares }: ViteDevServer): void {
  middlewares.use('/sign-in', (_, response) => {
    response.setHeader('content-type', 'text/html').end(readFileSync(SIGN_IN_PAGE));
  });
}

function serveBanner({ ws }: ViteDevServer, switches: PowerSwitches): void {
  const sendHosts = () => ws.send(powerEvents.hosts, switches.list());
  ws.on(powerEvents.list, sendHosts);
  ws.on(powerEvents.switch, (request: PowerRequest) => switches.set(request).then(sendHosts));
}

/** Adds the simulated mesh to Vite's development server: its API, the page `/sign-in`, and the banner with the power switches. */
export function demoPlugin(switches: PowerSwitches): Plugin {
  return {
    name: 'shoal-demo',
    configureServer(server) {
      serveApi(server, switches);
      serveSignIn(server);
      serveBanner(server, switches);
    },
    transformIndexHtml: () => [
      { tag: 'div', attrs: { id: 'simulation' }, injectTo: 'body-prepend' },
      { tag: 'script', attrs: { type: 'module', src: normalizePath(`/@fs/${BANNER}`) }, injectTo: 'body' },
    ],
  };
}
