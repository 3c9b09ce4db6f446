import { duplexPair } from 'node:stream';
import { AccessControl } from '../../agent/foundation/access/access-control.ts';
import { FakeExec } from '../../agent/foundation/docker/exec-fake.ts';
import type { NewEvent } from '../../agent/foundation/events/event-recorder.ts';
import { FakeClock } from '../../agent/foundation/lib/clock-fake.ts';
import { ControllerRuntime } from '../../agent/foundation/lib/controllers/controller-runtime.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import { MeshShells } from '../../agent/inspection/terminal/mesh-shells.ts';
import { ShellCalls } from '../../agent/inspection/terminal/shell-calls.ts';
import { Shells } from '../../agent/inspection/terminal/shells.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { Container, ContainerState } from '../../protocol/schemas/foundation/host.ts';
import { callsOver } from './calls-over.ts';

const hostId = '12D3KooWBhV9dp6FDvi3vSQ7Y2JH7nVd9yLuVdNtGv4CkKXy3h7m' as HostId;
const container = { id: 'ct_1', name: 'team-web-0-abcd', stack: 'team', engineId: 'e1', phase: 'running' };
const seen = { ...container, app: 'web', replica: 0, hostId, hostName: 'h1', hostStatus: 'alive' } as Container;

/** Creates the shell service of one host, with a fake engine and a virtual clock. The host has one container, `ct_1`. */
export function shellsOfHost() {
  const revoked = new Set<string>();
  /** The recorded events, as "KIND ACTOR". */
  const events: string[] = [];
  const clock = new FakeClock();
  /** `starting` counts the exec calls in progress. They block until `ready` resolves. */
  const engine = { starting: 0, ready: Promise.resolve() };
  const controllers = new ControllerRuntime({ clock, log: silentLog });
  controllers.start();
  const shells = new Shells({
    controllers,
    engine: {
      exec: async (_engineId, request) => {
        engine.starting += 1;
        await engine.ready;
        engine.starting -= 1;
        return new FakeExec(request);
      },
      inspect: async () => undefined,
    },
    execTracker: { track: async () => {}, untrack: async () => {} },
    clock,
    log: silentLog,
    events: { record: ({ kind, actor }: NewEvent) => events.push(`${kind} ${actor}`) },
    hostId,
    hostName: 'h1',
    find: () => container as ContainerState,
    isRevoked: ({ id }) => revoked.has(id),
  });
  const open = (actor: unknown = 'admin') =>
    shells.open({ containerId: 'ct_1', actor: String(actor), command: ['sh'] }, AbortSignal.timeout(5_000));
  const attach = (sessionId: string, id: string) => {
    const [near, far] = duplexPair();
    shells.redeem(sessionId, shells.ticket(sessionId, { id }).ticket)(far, 0);
    return near.resume().on('error', () => {});
  };
  const calls = new ShellCalls(callsOver({ hostId }), shells);
  /** The same shells, through the interface that the API uses. */
  const platform = new MeshShells(
    calls,
    () => seen,
    new AccessControl({ get: () => undefined, list: () => [], listReadable: () => [] }),
  );
  return { shells, engine, open, attach, clock, revoked, events, platform, container: seen };
}
