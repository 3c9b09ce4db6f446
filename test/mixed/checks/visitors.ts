import type { Run } from '../run.ts';
import { isTemporary, volumeOf } from '../test-app.ts';
import type { Answer, Target } from '../world.ts';

/** Clients that keep writing rows to every app with a route and to every database, each time through another host. */
export class Visitors {
  readonly #run: Run;
  /** The targets that have a write in flight. */
  readonly #waiting = new Set<string>();
  #targets: readonly Target[] = [];
  #rows = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  get targets(): readonly Target[] {
    return this.#targets;
  }

  async findTargets(): Promise<void> {
    const admin = this.#run.admin();
    const routes = await admin.get('listRoutes');
    if (routes === undefined) return;
    const databases = this.#run.layout.features.includes('databases') ? await admin.list('listDatabases') : [];
    this.#targets = [
      ...routes.items.flatMap(({ stack, app, state, urls: [url] }) => {
        const { hostname = '', port } = URL.parse(url ?? '') ?? {};
        return state === 'active' && port === '' ? { stack, app, domain: hostname } : [];
      }),
      ...databases.map(({ stack, name }) => ({ stack, app: name })),
    ];
  }

  /** Starts a write to each target that has none in flight. */
  async write(): Promise<void> {
    const { members, journal } = this.#run;
    for (const target of this.#targets) {
      const key = `${target.stack}/${target.app}`;
      if (this.#waiting.has(key)) continue;
      this.#waiting.add(key);
      const host = members[(this.#rows + Math.floor(journal.elapsedMs() / 1_000)) % members.length] ?? 'h1';
      void this.visit(host, target).finally(() => this.#waiting.delete(key));
    }
  }

  /** Writes one row, and gives it to the ledger if a volume has stored it. */
  async visit(host: string, target: Target): Promise<Answer | undefined> {
    const { world, ledger, journal } = this.#run;
    const sentAtMs = world.nowMs();
    const row = `${++this.#rows}@${(journal.elapsedMs() / 1_000).toFixed(2)}s`;
    const answer = await world.write(host, target, row);
    if (answer === undefined) return undefined;
    const { stack, app, replica, rows } = answer;
    const volume = volumeOf(app, replica);
    if (volume !== undefined && rows !== undefined && !isTemporary(stack))
      await ledger.acknowledge(`${stack}/${volume}`, row, rows, sentAtMs);
    return answer;
  }
}
