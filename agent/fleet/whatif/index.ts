import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import {
  type LossFinding,
  WHATIF_DETAIL_LENGTH,
  type WhatIf,
  type WhatIfQuery,
} from '../../../protocol/schemas/fleet/whatif.ts';
import { targetRecords } from '../../data/backups/places/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { WhatIfApi, WhatIfCaller } from './api.ts';
import { hasFixedPort } from './core/bids.ts';
import { Predictor } from './core/predictor.ts';
import type { Finding } from './core/state.ts';
import type { WhatIfDeps, WhatIfModuleDeps } from './deps.ts';
import { isUp, readHosts } from './read-hosts.ts';
import { readNames } from './read-names.ts';
import { readVolumes } from './read-volumes.ts';
import { readDependents, readWorkloads } from './read-workloads.ts';
import { rebootOutages } from './reboot-outages.ts';
import { whatIfRoutes } from './routes.ts';

export type { WhatIfAdapters } from './deps.ts';

/** The requests that wait for their computation. */
const PREDICTIONS_MAX = 32;
/** The findings of one response, divided between its losses. */
const SHOWN_FINDINGS = 1_000;
const SHOWN_NAMES = 100;

export const whatIfModule = { routes: [whatIfRoutes] };

/** Returns the sets of hosts that a query asks about. @throws ShoalError not-found, conflict, invalid-request */
function lossesOf({ view, hostId: self }: WhatIfDeps, { host, zone }: WhatIfQuery) {
  if (host !== undefined && zone !== undefined) throw new ShoalError('invalid-request', msg('whatif.host-or-zone'));
  const subject = zone === undefined ? host : `zone=${zone}`;
  const named = view
    .hosts()
    .filter((each) => (zone ? hostItem(each, self).zone === zone : [undefined, each.hostId, each.name].includes(host)));
  const up = named.filter((each) => isUp(view, each));
  if (subject !== undefined && named.length === 0)
    throw new ShoalError('not-found', msg('whatif.not-found', { subject }));
  if (subject !== undefined && up.length === 0)
    throw new ShoalError('conflict', msg('whatif.already-down', { subject }));
  return zone ? [{ subject: `zone=${zone}`, lost: up }] : up.map((each) => ({ subject: each.name, lost: [each] }));
}

/** Copies the state, and predicts each loss on that copy. The result has the findings of all teams. */
async function predict(deps: WhatIfDeps, query: WhatIfQuery) {
  const { view, clock, records, registryHost = '127.0.0.1:5000' } = deps;
  const pace = createPacer(clock);
  const nowMs = clock.nowMs();
  const startedMs = clock.monotonicMs();
  const wanted = lossesOf(deps, query);
  // These two wait for the network, so they come before the state that changes quickly.
  const [{ names, unchecked }, volumes] = await Promise.all([readNames(deps), readVolumes(deps, pace)]);
  const workloads = await readWorkloads(deps, pace);
  const hosts = await readHosts(
    deps,
    workloads.some(({ requirement }) => hasFixedPort(requirement)),
    pace,
  );
  const predictor = new Predictor({
    nowMs: clock.nowMs(),
    memberCount: view.memberIds().length,
    hosts,
    workloads,
    volumes,
    names,
    dependents: await readDependents(deps, workloads, pace),
    hasBackupTarget: records.listReadable(targetRecords.prefix()).length > 0,
    registryHost,
  });
  const losses = [];
  for (const { subject, lost } of wanted) {
    const steps = predictor.predict(new Set<HostId>(lost.map(({ hostId }) => hostId)));
    let step = steps.next();
    for (; !step.done; step = steps.next()) await pace();
    losses.push({ subject, hosts: lost.map(({ name }) => name), findings: step.value });
  }
  const downHosts = view.hosts().flatMap((host) => (isUp(view, host) ? [] : host.name));
  return { startedMs, computedAt: timestamp({ nowMs }), hostCount: hosts.length, downHosts, unchecked, losses };
}

type Prediction = Awaited<ReturnType<typeof predict>>;

const render = ({ message, remedy: { text, command }, ...fields }: Finding): LossFinding => ({
  ...fields,
  ...toDetail(message, WHATIF_DETAIL_LENGTH),
  remedy: toDetail(text, WHATIF_DETAIL_LENGTH),
  ...(command && { command }),
});

/** Returns the part of a prediction that the caller may see. */
function present(
  { computedAt, hostCount, downHosts, unchecked, losses }: Prediction,
  { mayRead }: WhatIfCaller,
): WhatIf {
  const stacks = new Set([...unchecked, ...losses.flatMap(({ findings }) => findings)].map(({ stack }) => stack));
  const readable = new Set([...stacks].filter(mayRead));
  const names = unchecked.flatMap(({ name, stack }) => (readable.has(stack) ? name : []));
  return {
    computedAt,
    hostCount,
    downHosts,
    uncheckedNames: [...new Set(names)].sort().slice(0, SHOWN_NAMES),
    losses: losses.map(({ subject, hosts, findings }) => {
      const visible = findings.filter(({ stack }) => readable.has(stack));
      const shown = visible.slice(0, Math.ceil(SHOWN_FINDINGS / losses.length));
      const isSurvivable = hosts.length < hostCount && visible[0]?.severity !== 'critical';
      return { subject, hosts, isSurvivable, findings: shown.map(render), omitted: visible.length - shown.length };
    }),
  };
}

export interface WhatIfServices {
  rebootOutages(hostIds: readonly HostId[], movesVolumes: boolean): ReturnType<typeof rebootOutages>;
}

/** Creates the API that predicts the loss of hosts. It computes one prediction at a time, and only on request. */
export function createWhatIfModule(base: WhatIfModuleDeps): { api: WhatIfApi; services: WhatIfServices } {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const limit = new SharedLimit('predictions', PREDICTIONS_MAX);
  const limiter = new Limiter(1);
  let ofAllHosts: Prediction | undefined;
  return {
    services: {
      rebootOutages: (hostIds, movesVolumes) => limiter.run(() => rebootOutages(deps, hostIds, movesVolumes)),
    },
    api: {
      async whatIf(query, caller) {
        const isOfAll = query.host === undefined && query.zone === undefined;
        const oldestMs = deps.clock.monotonicMs() - (query.maxAgeMs ?? 0);
        const cached = () => (isOfAll && ofAllHosts && ofAllHosts.startedMs > oldestMs ? ofAllHosts : undefined);
        const compute = async () => {
          using _slot = limit.take(caller.tenant);
          return await limiter.run(async () => {
            caller.signal.throwIfAborted();
            // Requests that have waited together share one result.
            const prediction = cached() ?? (await predict(deps, query));
            if (isOfAll) ofAllHosts = prediction;
            return prediction;
          });
        };
        return present(cached() ?? (await compute()), caller);
      },
    },
  };
}
