import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name, Timestamp } from '../../../../protocol/schemas/foundation/common.ts';
import type { LogForwardRecord } from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineCall, noBody } from '../../../foundation/mesh/define-call.ts';
import { type ContainerLine, LOSS_ORIGIN } from '../core/forwarded-line.ts';
import { forwardScopeOf, isInScope } from '../core/log-forwards.ts';
import { logForwardRecords } from '../records.ts';
import type { Collector } from './collector.ts';

const Line = Type.Object(
  {
    at: Timestamp,
    host: Name,
    stack: Name,
    app: AppName,
    replica: Type.Integer({ minimum: 0 }),
    version: Type.Integer({ minimum: 0 }),
    container: Type.String({ pattern: '^[\\w.-]{1,200}$' }),
    containerId: Type.String({ pattern: '^[\\w-]{1,64}$' }),
    stream: Type.Enum(['stdout', 'stderr']),
    source: Type.Optional(Type.String({ maxLength: 4_096 })),
    text: Type.String({ maxLength: limits.logLineBytes }),
    isCut: Type.Optional(Type.Boolean()),
  },
  { additionalProperties: false },
);
const sendCall = defineCall('forward.send', {
  request: Type.Object({ name: Name, lines: Type.Array(Line, { maxItems: 1_001 }) }),
  response: noBody,
  timeoutMs: 60_000,
  isEndedByHostLoss: true,
});

export interface WorkerForwardsDeps {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'get' | 'onChange'>;
  readonly view: Pick<MeshView, 'uplinksOf' | 'hasRun' | 'nameOf'>;
}

/** Returns a worker's client for a log forward. It sends through an uplink, because a collector's address and header are secret. */
export const uplinkCollector = ({ calls, view }: WorkerForwardsDeps, name: string): Collector => ({
  async send(sent, signal) {
    const [uplink] = view.uplinksOf(calls.hostId);
    if (uplink === undefined) throw new ShoalError('upstream-unavailable', msg('workers.no-uplink'));
    const lines = sent.filter((line): line is ContainerLine => line.stream !== 'access');
    await calls.call(uplink, sendCall, { name, lines }, { signal });
  },
  close() {},
});

/** Passes on the lines that workers send for their own apps. Returns the function that closes the connections. */
export function serveWorkerForwards(deps: WorkerForwardsDeps, open: (record: LogForwardRecord) => Collector) {
  const { calls, catalog, view } = deps;
  /** By log forward and worker. A client sends one batch at a time. */
  const clients = new Map<string, { readonly collector: Collector; isBusy: boolean }>();
  const close = () => {
    for (const { collector } of clients.values()) collector.close();
    clients.clear();
  };
  catalog.onChange((keys) => keys.some(logForwardRecords.owns) && close());
  const mayForward = (worker: HostId, record: LogForwardRecord, lines: readonly ContainerLine[]) =>
    [...new Map(lines.map(({ stack, app }) => [`${stack}/${app}`, { stack, app }])).values()].every(
      (of) =>
        (of.stack === LOSS_ORIGIN.stack && of.app === LOSS_ORIGIN.app) ||
        (isInScope(record, of) && view.hasRun(worker, of)),
    );
  calls.serve(
    sendCall,
    async ({ name, lines }, { from, signal }) => {
      const record = catalog.get(logForwardRecords.key({ name }))?.value;
      if (record === undefined) return;
      const client = clients.get(`${name}/${from}`) ?? { collector: open(record), isBusy: false };
      clients.set(`${name}/${from}`, client);
      if (client.isBusy) throw new ShoalError('rate-limited', msg('workers.forward-busy'));
      client.isBusy = true;
      const host = view.nameOf(from);
      try {
        await client.collector.send(
          lines.map((line) => ({ ...line, host })),
          signal,
        );
      } finally {
        client.isBusy = false;
      }
    },
    {
      allowWorker({ name, lines }, from) {
        const record = catalog.get(logForwardRecords.key({ name }))?.value;
        return record === undefined || (view.hasRun(from, forwardScopeOf(record)) && mayForward(from, record, lines));
      },
    },
  );
  return close;
}
