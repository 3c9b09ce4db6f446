import { Client } from '@modelcontextprotocol/client';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';
import { itemsOf } from '../../../../test/framework/deploys.ts';
import { type RealCluster, runInCluster, spawnInCluster } from '../../../../test/framework/real-cluster.ts';

/** What every view says about a problem. */
export interface Labels {
  readonly kind: string;
  readonly severity: string;
  readonly stack?: string;
  readonly app?: string;
  readonly hostName?: string;
}

export interface Listed extends Labels {
  readonly id: string;
  readonly detail: string;
  readonly effects: readonly Listed[];
}

export const listProblems = (cluster: RealCluster, host = 1) => itemsOf<Listed>(cluster.host(host), '/v1/problems');

function parseGauge(metrics: string): Labels[] {
  return [...metrics.matchAll(/^shoal_problems\{(.*)\} [1-9]/gm)].map(([, text = '']) => {
    const labels = Object.fromEntries([...text.matchAll(/(\w+)="([^"]+)"/g)].map(([, name, value]) => [name, value]));
    return { ...labels, hostName: labels.host };
  });
}

/** Returns a function that reads all views at once. The list of h1 is read before and after the others, because it may change meanwhile. */
export async function openViews(cleanup: AsyncDisposableStack, cluster: RealCluster) {
  const server = cleanup.adopt(
    spawnInCluster(cluster, 'exec', 'h1', '--', 'shoal', 'mcp'),
    ({ stdin }) => void stdin.end(),
  );
  const client = new Client({ name: 'bench', version: '1' });
  // Both directions have the same framing.
  await client.connect(new StdioServerTransport(server.stdout, server.stdin));

  async function command(name: string): Promise<readonly Labels[]> {
    return JSON.parse((await runInCluster(cluster, 'h1', ['shoal', name, '--json'])).out).problems;
  }

  async function read() {
    const one = cluster.host(1);
    const before = await listProblems(cluster);
    const reads = {
      h2: listProblems(cluster, 2),
      h3: listProblems(cluster, 3),
      status: command('status'),
      doctor: command('doctor'),
      prometheus: one.api<string>('GET', '/metrics').then(({ body }) => parseGauge(body)),
    };
    const [lists, { content }, stacks] = await Promise.all([
      // A view that cannot be read has no list, and counts as a disagreement.
      Promise.all(
        Object.entries(reads).map(async ([view, list]) => ({ view, list: await list.catch(() => undefined) })),
      ),
      client.callTool({ name: 'problems', arguments: {} }),
      itemsOf<{ name: string; health: string }>(one, '/v1/stacks'),
    ]);
    const mcp = content.map((part) => (part.type === 'text' ? part.text : '')).join('');
    return { before, lists, mcp, stacks, after: await listProblems(cluster) };
  }

  // Faults that ask during one reading share the next, so that a dozen CLI processes do not delay the other alerts.
  let current: Promise<unknown> = Promise.resolve();
  let next: ReturnType<typeof read> | undefined;
  return () => {
    next ??= current.then(() => {
      next = undefined;
      return read();
    });
    current = next;
    return next;
  };
}
