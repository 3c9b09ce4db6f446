import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ProxyRoute } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { NginxProxy } from '../../../../agent/traffic/ingress/nginx-proxy.ts';
import { defaultRouteOptions } from '../../../../protocol/schemas/traffic/route.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { Namespace } from '../../../../test/system/traffic/proxy/namespace.ts';
import { cpuMs, processTree } from '../agent-process.ts';
import { isQuick, median, recordFigure, round, runs, table, waitForIdle } from '../results.ts';
import { startWrk, type WrkTotals } from './wrk.ts';

// Three proxies take turns in one network namespace, each with one worker on the last core. wrk and the backend, an nginx that
// returns a short text on three addresses, share the first core. All use HTTP/1.1 with keep-alive and set the X-Forwarded headers.
// Shoal has 100 routes with the default options. All three write an access log: nginx buffers it as Shoal does, and this
// process stores Shoal's queue as the agent would. If the first core is the limit, as it is for handshakes, `cpuMicrosPerRequest` is the better comparison.

const SECONDS = isQuick ? 1 : 3;
const ROUTES = 100;
const BACKEND_PORT = 8080;
const BACKENDS = ['127.0.1.1', '127.0.1.2', '127.0.1.3'];
const LAUNCHER = `${process.env.SHOAL_BIN ?? join(import.meta.dirname, '../../../../bin/shoal')}-ingress`;
const PORTS = { shoal: 80, nginx: 8001, caddy: 8002 };
const TLS_PORTS = { shoal: 443, nginx: 8441, caddy: 8442 };
const names = ['shoal', 'nginx', 'caddy'] as const;
/** The benchmark's address is the last of 16 ranges, and it stays far below the limit. */
const POLICY = {
  allow: [...Array.from({ length: 15 }, (_, index) => `10.${index}.0.0/16`), '127.0.0.0/8'],
  rateLimit: { requests: 1_000_000, periodMs: 1_000 },
};
const onLoadCore = ['taskset', '--cpu-list', '0'];
const onProxyCore = ['taskset', '--cpu-list', String(availableParallelism() - 1)];

const BACKEND_CONF = `server { listen ${BACKEND_PORT}; return 200 "hello\\n"; }`;
const NGINX_CONF = `
  upstream app { ${BACKENDS.map((address) => `server ${address}:${BACKEND_PORT};`).join(' ')} keepalive 256; keepalive_requests 100000; }
  server {
    listen ${PORTS.nginx};
    listen ${TLS_PORTS.nginx} ssl;
    ssl_protocols TLSv1.2 TLSv1.3;
    ssl_certificate cert.pem;
    ssl_certificate_key key.pem;
    access_log nginx.log combined buffer=32k flush=250ms;
    proxy_http_version 1.1;
    proxy_set_header Connection "";
    proxy_set_header Host $host;
    proxy_set_header X-Forwarded-For $remote_addr;
    proxy_set_header X-Forwarded-Proto $scheme;
    proxy_set_header X-Forwarded-Host $host;
    location / { proxy_pass http://app; }
  }`;
const CADDY_SITE = `log {
    output file caddy.log
  }
  reverse_proxy ${BACKENDS.map((address) => `${address}:${BACKEND_PORT}`).join(' ')}`;
const CADDYFILE = `{
  admin off
  auto_https off
}
:${PORTS.caddy} {
  ${CADDY_SITE}
}
:${TLS_PORTS.caddy} {
  tls cert.pem key.pem
  ${CADDY_SITE}
}
`;

function routeOf(index: number): ProxyRoute {
  const { maxBodyBytes, connectTimeoutMs, timeoutMs, breakerFailures, breakerOpenMs } = defaultRouteOptions;
  return {
    id: `route${index}`,
    host: index === 0 ? 'localhost' : `app${index}.test`,
    accessLog: 'on',
    autoRedirectsToHttps: true,
    ...(index === 1 && { policies: [POLICY] }),
    pathPrefix: '/',
    stripsPrefix: false,
    isDefault: false,
    redirectsToHttps: false,
    backend: {
      port: BACKEND_PORT,
      endpoints: BACKENDS.map((address) => ({ address, weight: 1, isCanary: false, container: 'shop-web-0-abcd' })),
    },
    maxBodyBytes,
    connectTimeoutMs,
    timeoutMs,
    breaker: { failures: breakerFailures, openMs: breakerOpenMs },
  };
}

function nginxCommand(folder: string, name: string, http: string): string[] {
  const path = join(folder, `${name}.conf`);
  writeFileSync(
    path,
    `daemon off; pid ${name}.pid; events {} http { access_log off; keepalive_requests 100000; ${http} }`,
  );
  return ['nginx', '-p', folder, '-c', path, '-e', 'stderr'];
}

/** Puts a load on one proxy for some seconds. */
type Load = (seconds: number) => Promise<WrkTotals>;

function loadsOf(namespace: Namespace): Record<string, Partial<Record<(typeof names)[number], Load>>> {
  const enter = namespace.enter(...onLoadCore);
  const wrk =
    (url: string, host = 'localhost'): Load =>
    (seconds) =>
      startWrk(enter, ['--connections=32', `--duration=${seconds}s`, `--header=Host: ${host}`, url]).totals;
  const handshakes =
    (port: number): Load =>
    async (seconds) => {
      const command = [process.execPath, join(import.meta.dirname, 'handshakes.ts'), String(port), String(seconds)];
      return JSON.parse(
        await text(spawn('nsenter', [...enter, ...command], { stdio: ['ignore', 'pipe', 'inherit'] }).stdout),
      );
    };
  const forAll = (make: (name: (typeof names)[number]) => Load) =>
    Object.fromEntries(names.map((name) => [name, make(name)]));
  return {
    http: forAll((name) => wrk(`http://127.0.0.1:${PORTS[name]}/`)),
    policies: { shoal: wrk(`http://127.0.0.1:${PORTS.shoal}/`, 'app1.test') },
    https: forAll((name) => wrk(`https://localhost:${TLS_PORTS[name]}/`)),
    handshakes: forAll((name) => handshakes(TLS_PORTS[name])),
  };
}

async function measure(load: Load, proxy: ChildProcess, seconds: number) {
  const usedMs = () => processTree(proxy.pid ?? 0).reduce((sum, pid) => sum + cpuMs(pid), 0);
  const beforeMs = usedMs();
  const totals = await load(seconds);
  if (totals.failed > 0) throw new Error(`${totals.failed} requests failed`);
  return { rate: totals.requests / totals.seconds, cpuMicros: ((usedMs() - beforeMs) * 1_000) / totals.requests };
}

function createCertificate(folder: string) {
  const options =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=localhost';
  execFileSync('openssl', [...options.split(' '), '-addext', 'subjectAltName=DNS:localhost'], {
    cwd: folder,
    stdio: 'ignore',
  });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  return { names: ['localhost'], certPem: read('cert.pem'), keyPem: read('key.pem') };
}

function summarize(samples: readonly { label: string; rate: number; cpuMicros: number }[]) {
  const medians = Object.fromEntries(
    [...Map.groupBy(samples, ({ label }) => label)].map(([label, own]) => [
      label,
      {
        requestsPerSecond: round(median(own.map(({ rate }) => rate))),
        cpuMicrosPerRequest: round(median(own.map(({ cpuMicros }) => cpuMicros)), 1),
      },
    ]),
  );
  const ratio = (a: string, b: string) =>
    round((medians[a]?.requestsPerSecond ?? 0) / (medians[b]?.requestsPerSecond ?? 0), 2);
  const against = (load: string) => ({
    overNginx: ratio(`${load} shoal`, `${load} nginx`),
    overCaddy: ratio(`${load} shoal`, `${load} caddy`),
  });
  const ratios = { http: against('http'), https: against('https'), handshakes: against('handshakes') };
  const policiesOverPlain = ratio('policies shoal', 'http shoal');
  const ratesOf = (label: string) => samples.filter((sample) => sample.label === label).map(({ rate }) => rate);
  for (const load of ['http', 'https'] as const) recordFigure(load, ratesOf(`${load} shoal`), ratesOf(`${load} nginx`));
  table('ingress', medians);
  table('ingress, relative', { ...ratios, policies: { overPlain: policiesOverPlain } });
  return { ...ratios, policiesOverPlain, medians, samples };
}

export async function measureIngress() {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  const directory = join(folder, 'ingress');
  const namespace = await Namespace.create();
  const env = { PATH: process.env.PATH, HOME: folder, SHOAL_INGRESS_DIR: directory, SHOAL_INGRESS_WORKERS: '1' };
  const start = (...command: string[]) =>
    spawn('nsenter', namespace.enter(...command), { env, cwd: folder, stdio: 'ignore' });
  writeFileSync(join(folder, 'Caddyfile'), CADDYFILE);
  const certificates = [createCertificate(folder)];
  const backend = start(...onLoadCore, ...nginxCommand(folder, 'backend', BACKEND_CONF));
  const proxies = {
    shoal: start(...onProxyCore, LAUNCHER),
    nginx: start(...onProxyCore, ...nginxCommand(folder, 'plain', NGINX_CONF)),
    caddy: start(...onProxyCore, 'caddy', 'run', '--config', join(folder, 'Caddyfile')),
  };
  const [proxy, { signal }] = [new NginxProxy(directory), new AbortController()];
  let droppedLines = 0;
  const storeLog = async (): Promise<void> => {
    const { batches, dropped, hasMore } = await proxy.takeAccessLog(signal);
    for (const { lines } of batches) appendFileSync(join(folder, 'shoal.log'), lines);
    for (const { count } of dropped) droppedLines += count;
    if (hasMore) await storeLog();
  };
  const logReader = setInterval(() => storeLog().catch(() => {}), 1_000);
  try {
    const routes = Array.from({ length: ROUTES }, (_, index) => routeOf(index));
    await waitFor('the ingress', () => proxy.apply({ servesNames: true, routes, certificates }, signal));
    for (const port of [BACKEND_PORT, ...Object.values(PORTS)])
      (await waitFor(`port ${port}`, () => namespace.connect('127.0.0.1', port))).destroy();

    const turns = Object.entries(loadsOf(namespace)).flatMap(([kind, loads]) =>
      names.flatMap((name) =>
        loads[name] ? { label: `${kind} ${name}`, load: loads[name], child: proxies[name] } : [],
      ),
    );
    for (const { load, child } of turns) await measure(load, child, 1); // warm-up
    await waitForIdle();
    const samples = [];
    for (let run = 0; run < runs(3); run++)
      for (const { label, load, child } of turns) samples.push({ label, ...(await measure(load, child, SECONDS)) });
    if (droppedLines > 0) console.error(`warning: Shoal has dropped ${droppedLines} lines of its access log`);
    return { ...summarize(samples), droppedLines };
  } finally {
    clearInterval(logReader);
    await Promise.all([backend, ...Object.values(proxies)].map((child) => child.kill() && once(child, 'exit')));
    namespace.close();
    rmSync(folder, { recursive: true });
  }
}
