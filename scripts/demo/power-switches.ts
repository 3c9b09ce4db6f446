import { createApi } from '../../agent/daemon/api.ts';
import type { Api } from '../../agent/foundation/http/typed.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import type { MemoryHost } from '../../test/framework/memory-host.ts';
import type { RunningDemo } from './demo-mesh.ts';
import type { HostPower, PowerRequest } from './power-events.ts';

export interface PowerSwitches {
  /** Returns the API of a member that is on. */
  api(): Api;
  list(): HostPower[];
  /** Switches a host, after the earlier requests. It ignores an unknown host, and never switches the last member off. */
  set(request: PowerRequest): Promise<void>;
}

async function apiOf(host: MemoryHost): Promise<{ readonly host: MemoryHost; readonly api: Api }> {
  return { host, api: await createApi({ platform: host.platform, log: silentLog }) };
}

/** Switches the simulated hosts off and on. Like a load balancer, it moves the console to another member when that is needed. */
export async function createPowerSwitches(demo: RunningDemo): Promise<PowerSwitches> {
  const { mesh } = demo;
  let serving = await apiOf(mesh.host(1));
  let queue = Promise.resolve();
  const otherMember = (host: MemoryHost) => mesh.running.find((each) => each !== host && !mesh.isWorker(each.number));

  async function switchOff(host: MemoryHost): Promise<void> {
    const successor = otherMember(host);
    if (successor === undefined) return;
    if (host === serving.host) {
      const { api } = serving;
      serving = await apiOf(successor);
      // This ends the console's streams, which then reconnect to the successor.
      await api.close();
    }
    demo.switchOff(host);
  }

  async function apply({ name, isOn }: PowerRequest): Promise<void> {
    const host = mesh.hosts.find((each) => each.name === name);
    if (host === undefined || mesh.running.includes(host) === isOn) return;
    await (isOn ? demo.switchOn(host) : switchOff(host));
  }

  return {
    api: () => serving.api,
    list: () =>
      mesh.hosts.map((host) => ({
        name: host.name,
        isOn: mesh.running.includes(host),
        isServing: host === serving.host,
        isLastMember: otherMember(host) === undefined,
      })),
    set(request) {
      queue = queue.then(() => apply(request));
      return queue;
    },
  };
}
