import type { RouteName, UntypedRequest } from '../../../protocol/api-client.ts';
import { type Client, isAccepted, isRefused, type Reply, type Sent } from '../client.ts';
import type { Run } from '../run.ts';
import { stacks } from '../test-app.ts';
import { CarryOverWatch } from './carry-over.ts';
import { type Changes, changesOf, ofDeploy } from './changes.ts';
import { Expectations, newDeploysOf } from './expected.ts';
import { type Inventory, matches, readInventory } from './inventory.ts';
import { checkNewBackups } from './new-backups.ts';
import type { Period, SentRequest } from './period.ts';
import { checkPlacement } from './placement.ts';
import { checkPlan, type Plan } from './plans.ts';
import { checkRequested } from './requested.ts';
import { checkAddresses, checkServedRoutes } from './routes.ts';

/** A controller acts on a new rule of retention, or on a crash, within this time. */
const LATE_EFFECT_MS = 30_000;

/** A request whose result may not be known yet. */
interface Pending extends Omit<SentRequest, 'endedMs' | 'hasSucceeded'> {
  reply?: Reply;
  answeredMs: number;
}

const subjectsOf = ({ may, sets }: Pick<SentRequest, 'may' | 'sets'>): string[] =>
  [...may, ...sets.keys()].flatMap((key) => (key.startsWith('* ') ? [...stacks] : key.split(' ', 1)));

/** Keeps a record of what users have asked for, and compares it with the mesh whenever that has settled. */
export class IntentWatch {
  readonly #run: Run;
  readonly #expectations = new Expectations();
  readonly #carryOver: CarryOverWatch;
  #pending: Pending[] = [];
  #last: Inventory | undefined;
  /** For each subject, its last inventory, and the requests since then. Those of a stack in the bin wait until it has left. */
  readonly #open = new Map<string, { readonly before: Inventory; readonly requests: readonly SentRequest[] }>();
  #recent: readonly { readonly request: SentRequest; readonly settledMs: number }[] = [];
  readonly #seen = new Set<string>();
  /** When each stack last had a container whose release crashes. */
  readonly #crashedMs = new Map<string, number>();

  constructor(run: Run) {
    this.#run = run;
    this.#carryOver = new CarryOverWatch(run);
  }

  /** Notes a request that is about to be sent. Call the result with its reply. */
  note(
    route: NonNullable<SentRequest['route']>,
    request: UntypedRequest,
    extra: { readonly changes?: Changes | undefined; readonly plan?: Plan | undefined },
  ) {
    const { world } = this.#run;
    const changes = changesOf(route as RouteName, request as Sent<RouteName>, extra.changes);
    const pending: Pending = {
      route,
      request,
      plan: extra.plan,
      ...changes,
      sentMs: world.nowMs(),
      answeredMs: Number.POSITIVE_INFINITY,
    };
    if (subjectsOf(pending).length > 0) this.#pending.push(pending);
    return (reply: Reply) => void Object.assign(pending, { reply, answeredMs: world.nowMs() });
  }

  noteCrash(stack: string): void {
    this.#crashedMs.set(stack, this.#run.world.nowMs());
  }

  hasCrashedSince(stack: string, atMs: number): boolean {
    return (this.#crashedMs.get(stack) ?? Number.NEGATIVE_INFINITY) >= atMs;
  }

  /** Takes an inventory, and compares it with the last. It does nothing if a write or a fault comes between. */
  async look(admin: Client): Promise<void> {
    const { mesh, journal } = this.#run;
    const { epoch } = mesh;
    const pending = this.#pending.filter(({ reply }) => reply === undefined || !isRefused(reply));
    const after = await readInventory(this.#run, admin);
    const sent = await Promise.all(pending.map((each) => this.#resultOf(each, admin)));
    const running = await admin.list('listOperations', { query: { state: 'running' } });
    if (epoch !== mesh.epoch || running.some(({ kind, paused }) => kind !== 'push' || !paused)) return;
    this.#pending = [];
    journal.count('inventories');
    for (const key of [...after.facts.keys(), ...sent.flatMap(({ may }) => may)]) this.#seen.add(key);
    for (const subject of ['mesh', ...stacks]) this.#compare(subject, after, sent);
    this.#recent = [
      ...this.#recent.filter(({ settledMs }) => settledMs > after.atMs - LATE_EFFECT_MS),
      ...sent.map((request) => ({ request, settledMs: after.atMs })),
    ];
    this.#carryOver.look(this.#last ?? after, after);
    this.#last = after;
    checkServedRoutes(this.#run, after);
  }

  async #resultOf({ reply, answeredMs, ...request }: Pending, admin: Client): Promise<SentRequest> {
    const { mesh } = this.#run;
    const { id, steward } = (reply?.body ?? {}) as { readonly id?: string; readonly steward?: string };
    const operation = id && steward ? await admin.get('getOperation', { params: { operation: id } }) : undefined;
    const finishedMs = Date.parse(operation?.finishedAt ?? '') + mesh.clockErrorMs;
    // With 202 and no operation, the work goes on elsewhere, as in a push.
    const isDone = reply !== undefined && isAccepted(reply) && reply.status !== 202;
    return {
      ...request,
      answeredMs,
      status: reply?.status,
      // A scale joins a rollout that is under way, and holds whatever becomes of that.
      hasSucceeded: operation
        ? operation.state === 'succeeded' || (request.route === 'scale' && operation.kind !== 'scale')
        : isDone,
      hasFailed: operation !== undefined && operation.state !== 'succeeded',
      endedMs:
        isDone || operation ? mesh.knownToAllMs(Math.max(answeredMs, finishedMs || 0)) : Number.POSITIVE_INFINITY,
    };
  }

  #compare(subject: string, after: Inventory, sent: readonly SentRequest[]): void {
    const { before = after, requests: waiting = [] } = this.#open.get(subject) ?? {};
    const requests = [...waiting, ...sent.filter((request) => subjectsOf(request).includes(subject))];
    const isInBin = after.facts.has(`${subject} bin`);
    this.#open.set(subject, isInBin ? { before, requests } : { before: after, requests: [] });
    if (isInBin || before === after) return;

    const automatic = this.#automaticChanges({ subject, before, after }, requests);
    const period: Period = {
      run: this.#run,
      subject,
      before,
      after,
      requests: [...requests, ...automatic],
      allRequests: [...new Set([...requests, ...automatic, ...sent, ...this.#recent.map(({ request }) => request)])],
      everHad: (pattern) => this.#seen.values().some((key) => matches(pattern, key)),
    };
    checkRequested(period);
    if (subject === 'mesh') {
      for (const check of [checkPlacement, checkAddresses, checkNewBackups]) check(period);
      return;
    }
    const [first] = period.requests;
    const isAlone = period.requests.length === 1 && newDeploysOf(period).length <= 1;
    const only = isAlone && first?.route && first.hasSucceeded ? first : undefined;
    this.#expectations.check(period, only);
    if (only === undefined) return;
    checkPlan(period, only);
    this.#carryOver.check(period, only);
  }

  /** Returns what Shoal may do to a stack by itself: roll back after a crash, deploy a commit, and remove a fork with its data. */
  #automaticChanges(
    period: Pick<Period, 'subject' | 'before' | 'after'>,
    requests: readonly SentRequest[],
  ): SentRequest[] {
    const { subject: stack, before } = period;
    const may = [];
    if (this.hasCrashedSince(stack, before.atMs - LATE_EFFECT_MS))
      may.push(...ofDeploy(stack), `${stack} variable`, `${stack} app * runs *`, `${stack} app api|queue replicas`);
    if (newDeploysOf(period).some(({ trigger, createdBy }) => trigger && (trigger !== 'manual' || !createdBy)))
      may.push(...ofDeploy(stack));
    // These skip the bin.
    const isFork =
      before.facts.has(`${stack} setting limits`) ||
      requests.some(({ request }) => (request.body as { as?: string } | undefined)?.as === stack);
    if (
      requests.some(({ route }) => route === 'deleteStack') &&
      (isFork || !period.after.stacks.get(stack)?.apps.length)
    )
      may.push(
        ...changesOf('deleteStack', { params: { stack }, query: { purge: true, ...(isFork && { volumes: true }) } })
          .may,
      );
    const always = {
      request: {},
      sets: new Map(),
      sentMs: before.atMs,
      answeredMs: before.atMs,
      endedMs: Number.POSITIVE_INFINITY,
      hasSucceeded: false,
    };
    return may.length === 0 ? [] : [{ ...always, may }];
  }
}
