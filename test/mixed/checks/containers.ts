import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import { watchReplicas } from '../intent/availability.ts';
import { watchPeers } from '../intent/peers.ts';
import type { Permit } from '../permits.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { appOf, isCrashing, isTemporary } from '../test-app.ts';
import type { DockerContainer } from '../world.ts';

/** A container counts as a healthy replica once it has run for this long. */
const HEALTHY_AFTER_MS = 3_000;
/** A steward waits 10 seconds before it removes the containers of an app that no longer exists. The rest is for their stop. */
const ORPHAN_MS = 15_000;

/** How often a replica of one version may be created after one request, if nothing fails. */
const CREATIONS_MAX = 3;

const keyOf = ({ host, engineId, startedAt }: DockerContainer) => `${host} ${engineId} ${startedAt}`;
const replicaOf = (container: DockerContainer) => `${appOf(container)}/${container.labels[labelKeys.replica]}`;
const versionOf = (container: DockerContainer) =>
  `${replicaOf(container)} ${container.labels[labelKeys.appUid]} ${container.labels[labelKeys.version]}`;
const isJob = ({ labels }: DockerContainer) => /^(cron|task)$|-release-command$/.test(labels[labelKeys.app] ?? '');

interface StoppedWriter {
  readonly container: DockerContainer;
  readonly atMs: number;
  readonly wasMeshHealthy: boolean;
}

/** Watches the Docker engines. It checks that no job runs twice, and that no healthy replica is stopped without a reason. */
export class ContainerWatch {
  readonly #run: Run;
  /** When each start of a container was first seen. */
  readonly #startedMs = new Map<string, number>();
  /** The start times of each release command and of each run of a job. */
  readonly #jobs = new Map<string, number[]>();
  /** The operation of each tick of a cron job. */
  readonly #ticks = new Map<string, string>();
  /** Stopped replicas with a volume. They are judged once it is known which copy has won. */
  #stoppedWriters: StoppedWriter[] = [];
  /** Replicas that were stopped and have no replacement yet, by `versionOf`. */
  readonly #withdrawn = new Map<string, { readonly container: DockerContainer; readonly startedMs: number }>();
  /** The containers that each replica has had since its last request or fault, by `versionOf`. */
  readonly #creations = new Map<string, { readonly epoch: number; readonly ids: Set<string> }>();
  #running: readonly DockerContainer[] = [];
  #lookedAtMs = 0;
  readonly #checkReplicas: ReturnType<typeof watchReplicas>;
  readonly #checkPeers: ReturnType<typeof watchPeers>;

  constructor(run: Run) {
    this.#run = run;
    this.#checkReplicas = watchReplicas(run);
    this.#checkPeers = watchPeers(run);
  }

  async look(): Promise<void> {
    const { world, mesh } = this.#run;
    const nowMs = world.nowMs();
    const all = (await world.containers()).filter(({ labels, startedAt }) => labels[labelKeys.app] && startedAt);
    for (const container of all) {
      if (isCrashing(container.release))
        this.#run.intent.noteCrash(firstNameOf(container.labels[labelKeys.stack] ?? ''));
      if (this.#startedMs.has(keyOf(container))) continue;
      this.#startedMs.set(keyOf(container), nowMs);
      this.#run.journal.trace(`${container.host} starts ${replicaOf(container)} ${container.release}`);
      if (appOf(container).includes('-pr-')) this.#run.journal.count('preview runs');
      if (isJob(container)) this.#checkJob(container, nowMs);
      else this.#checkStart(container);
    }
    const running = all.filter((container) => container.isRunning && !isJob(container));
    await this.#checkReplicas(running);
    await this.#checkPeers(running);
    const keys = new Set(running.map(keyOf));
    const stopped = this.#running.filter((container) => !keys.has(keyOf(container)));
    for (const each of stopped) this.#run.journal.trace(`${each.host} stops ${replicaOf(each)} ${each.release}`);
    const unasked: DockerContainer[] = [];
    for (const each of stopped)
      if (!this.#mayStop(each, nowMs) && !(await this.#isUndone(each)) && !(await this.#isRolledBack(each)))
        unasked.push(each);
    for (const each of stopped) this.#noteWithdrawn(each, running, nowMs);
    // Two duplicates that stop together do not excuse each other.
    const others = [...running, ...stopped.filter((container) => !unasked.includes(container))];
    for (const container of unasked) await this.#checkStop(container, others, nowMs);
    [this.#running, this.#lookedAtMs] = [running, nowMs];
    if (mesh.isHealthy) for (const writer of this.#stoppedWriters.splice(0)) await this.#judge(writer);
  }

  #checkJob(container: DockerContainer, nowMs: number): void {
    const { journal, permits, mesh } = this.#run;
    const { labels, release } = container;
    const [app, stack] = [appOf(container), firstNameOf(labels[labelKeys.stack] ?? '')];
    const isRelease = app.endsWith('-release-command');
    const key = isRelease ? `${app} ${release}` : `${app} ${labels[labelKeys.appUid]} ${labels[labelKeys.operation]}`;
    const starts = [...(this.#jobs.get(key) ?? []), nowMs];
    this.#jobs.set(key, starts);
    journal.trace(`job ${key}`);
    const kind = isRelease ? 'release command' : app.endsWith('/cron') ? 'cron job' : 'job';
    journal.count(`${kind} runs`);
    if (kind === 'cron job') void this.#checkTick(container);
    // Each deploy that a user asks for may run the command again, and each side of a partition may run it.
    const requests = permits.find('stop', `${stack}/web`, starts[0] ?? 0);
    const allowed = isRelease ? requests.filter(({ scope }) => scope === `${stack}/*`).length : 1;
    const isExempt = kind !== 'cron job' && (mesh.wasSplitSince(starts[0] ?? 0) || isTemporary(stack));
    if (starts.length > Math.max(1, allowed) && !isExempt)
      journal.fail('at most once', kind, `${key} has started ${starts.length} times`);
  }

  /** Two stewards that fire the same tick give it different operations. Only the record of a run names its tick. */
  async #checkTick(container: DockerContainer): Promise<void> {
    const { journal, members } = this.#run;
    const { labels } = container;
    const query = { stack: labels[labelKeys.stack], app: labels[labelKeys.app] };
    const runs = await Promise.all(members.map((host) => this.#run.client('admin', host).list('listRuns', { query })));
    const found = runs.flat().find(({ operationId }) => operationId === labels[labelKeys.operation]);
    if (found?.scheduledAt === undefined) return;
    const tick = `${appOf(container)} ${found.appUid} ${found.scheduledAt}`;
    if ((this.#ticks.get(tick) ?? found.operationId) !== found.operationId)
      journal.fail('at most once', 'cron tick', `${tick} has fired twice`);
    this.#ticks.set(tick, found.operationId);
    journal.count('cron tick checked');
  }

  #noteWithdrawn(container: DockerContainer, running: readonly DockerContainer[], nowMs: number): void {
    const startedMs = this.#startedMs.get(keyOf(container)) ?? 0;
    const hasTwin = running.some((other) => replicaOf(other) === replicaOf(container));
    if (hasTwin || container.volume !== undefined || this.#isNoReplica(container, nowMs)) return;
    if (this.#run.permits.find('stop', `@${container.host}`, startedMs).length === 0)
      this.#withdrawn.set(versionOf(container), { container, startedMs });
  }

  #checkStart(container: DockerContainer): void {
    const { mesh, journal } = this.#run;
    this.#checkReplacement(container);
    if (!mesh.isHealthy || isCrashing(container.release)) return;
    const known = this.#creations.get(versionOf(container));
    const ids = (known?.epoch === mesh.epoch ? known.ids : new Set<string>()).add(keyOf(container));
    this.#creations.set(versionOf(container), { epoch: mesh.epoch, ids });
    if (ids.size > CREATIONS_MAX)
      journal.fail('stops have a reason', 'replica is created again and again', replicaOf(container));
  }

  /** A request for an app does not excuse that a replica which it has brought is stopped, only to be started again. */
  #checkReplacement(replacement: DockerContainer): void {
    const { permits, journal, mesh } = this.#run;
    const { container, startedMs = 0 } = this.#withdrawn.get(versionOf(replacement)) ?? {};
    this.#withdrawn.delete(versionOf(replacement));
    if (container === undefined) return;
    const reasons = permits.find('stop', appOf(container), startedMs);
    const isOwnRequest = ({ scope, fromMs }: Permit) => scope === appOf(container) && fromMs < startedMs;
    if (reasons.length > 0 && reasons.every(isOwnRequest))
      journal.fail(
        'stops have a reason',
        `replica is stopped and started again${mesh.wasSplitSince(startedMs) ? ', after a partition' : ''}`,
        `${replicaOf(container)} on ${container.host}`,
      );
  }

  /** Checks whether a container was too young to be a healthy replica, or stops by itself. */
  #isNoReplica(container: DockerContainer, nowMs: number): boolean {
    const { host, release, labels } = container;
    const isYoung = nowMs - (this.#startedMs.get(keyOf(container)) ?? 0) < HEALTHY_AFTER_MS;
    return isYoung || isCrashing(release) || isTemporary(labels[labelKeys.stack] ?? '') || this.#run.lost.has(host);
  }

  /** Checks whether a container was no healthy replica, or a request or a fault has allowed its stop. */
  #mayStop(container: DockerContainer, nowMs: number): boolean {
    const isAllowed = (subject: string) => this.#run.permits.find('stop', subject, this.#lookedAtMs).length > 0;
    return this.#isNoReplica(container, nowMs) || [appOf(container), `@${container.host}`].some(isAllowed);
  }

  /** A first deploy that fails or is cancelled deletes its app and ends at once, so its containers stop after its permit has closed. */
  async #isUndone(container: DockerContainer): Promise<boolean> {
    const { labels } = container;
    if (this.#run.permits.find('stop', appOf(container), this.#lookedAtMs - ORPHAN_MS).length === 0) return false;
    const params = { stack: labels[labelKeys.stack] ?? '', app: labels[labelKeys.app] ?? '' };
    const { status, body } = await this.#run.admin().send('getApp', { params });
    return status === 404 || (body !== undefined && body.uid !== labels[labelKeys.appUid]);
  }

  /** A crash of one app rolls its whole stack back, after the permit of the deploy has closed. */
  async #isRolledBack({ labels }: DockerContainer): Promise<boolean> {
    const params = { stack: labels[labelKeys.stack] ?? '' };
    const { deploys = [] } = (await this.#run.admin().get('getStack', { params })) ?? {};
    const { cause, finishedAt } = deploys.find(({ operationId }) => operationId) ?? {};
    return cause === 'automatic-rollback' && !(Date.parse(finishedAt ?? '') < this.#lookedAtMs - ORPHAN_MS);
  }

  async #checkStop(container: DockerContainer, others: readonly DockerContainer[], nowMs: number): Promise<void> {
    const { journal, mesh } = this.#run;
    const { host } = container;
    if (container.volume !== undefined)
      this.#stoppedWriters.push({ container, atMs: nowMs, wasMeshHealthy: mesh.isHealthy });
    else if (mesh.faultTimesMs.length > 0 && (await this.#isSurplus(container, others)))
      journal.count('surplus replica stops');
    else journal.fail('stops have a reason', 'replica', `${replicaOf(container)} was stopped on ${host}`);
  }

  /** Both sides of a partition may have started the same replica, or different ones for the same gap. */
  async #isSurplus(container: DockerContainer, others: readonly DockerContainer[]): Promise<boolean> {
    if (others.some((other) => replicaOf(other) === replicaOf(container))) return true;
    const [stack = '', app = ''] = appOf(container).split('/');
    const wanted = (await this.#run.admin().get('getApp', { params: { stack, app } }))?.deployments[0]?.replicas;
    return others.filter((other) => appOf(other) === appOf(container)).length >= (wanted ?? Number.POSITIVE_INFINITY);
  }

  /** A writer may be stopped if its copy has been replaced, or if its host has lost the majority. */
  async #judge({ container, atMs, wasMeshHealthy }: StoppedWriter): Promise<void> {
    const { journal, mesh } = this.#run;
    const { host, labels } = container;
    const query = { stack: firstNameOf(labels[labelKeys.stack] ?? '') };
    const admin = this.#run.admin();
    const volumes = await admin.list('listVolumes', { query });
    const volume = volumes.find(({ hostName, dockerName }) => hostName === host && dockerName === container.volume);
    if (volume === undefined) return journal.count('writer of an old copy stops');
    const hostId = (await admin.get('getHost', { params: { host } }))?.id;
    const eventsOf = async (kind: string) =>
      (await admin.list('listEvents', { query: { ...query, kind } })).filter((event) => event.host === hostId);
    const isNear = ({ at }: { readonly at: string }) => Math.abs(Date.parse(at) - atMs) < 10_000 + mesh.clockErrorMs;
    if ((await eventsOf('volume.fenced')).some(isNear)) return journal.count('writer is fenced');
    const removals = (await eventsOf('container.removed'))
      .filter((event) => event.container === labels[labelKeys.container])
      .map(({ message }) => message);
    const wasMoved = removals.some((message) => message.includes(formatMessage(msg('runtime.removal-moved'))));
    const wasPromoted = (await eventsOf('volume.failed-over')).some(
      ({ at, message }) => Date.parse(at) < atMs + mesh.clockErrorMs && message.includes(`/${volume.name}`),
    );
    // Only a steward that has not heard of the failover takes the new writer for one that is on the wrong host.
    const kind = wasPromoted && wasMoved && !wasMeshHealthy ? 'new writer is moved back after a failover' : 'writer';
    const seconds = ((journal.elapsedMs() - this.#run.world.nowMs() + atMs) / 1_000).toFixed(1);
    const detail = `${replicaOf(container)} was stopped on ${host} at ${seconds} s. ${removals.join(' ')}`;
    journal.fail('stops have a reason', kind, detail.trim());
  }
}
