import Type from 'typebox';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { defineCall, type RequestOf } from '../../foundation/mesh/define-call.ts';
import { DRIVER_MS } from './core/next-step.ts';
import type { MachinePoolsModuleDeps } from './deps.ts';
import type { DriverAccess, PoolDriver } from './pool-driver.ts';

/** How many members are asked for a driver, including this one. */
const TRIED_MEMBERS = 16;

const Text = Type.String();
const Texts = Type.Record(Text, Text);
const driverCall = defineCall('machine-pools.driver', {
  request: Type.Object({
    access: Type.Object({ driver: Text, settings: Texts, credentials: Texts, tags: Texts }),
    create: Type.Optional(Type.Object({ name: Text, userData: Text })),
    deleteId: Type.Optional(Text),
  }),
  response: Type.Object({ machines: Type.Array(Type.Object({ id: Text, name: Text })) }),
  timeoutMs: DRIVER_MS + 5_000,
  isEndedByHostLoss: true,
});

/** Runs drivers on a member that has them and the provider's program, so that a new member without them stops no pool. */
export class MeshPoolDriver implements PoolDriver {
  readonly #deps: MachinePoolsModuleDeps;
  /** The member on which each driver last listed its machines. */
  readonly #members = new Map<string, HostId>();

  constructor(deps: MachinePoolsModuleDeps) {
    this.#deps = deps;
    const { calls, poolDriver } = deps;
    calls.serve(driverCall, async ({ access, create, deleteId }) => {
      if (create)
        return { machines: [{ id: await poolDriver.create(access, create.name, create.userData), name: create.name }] };
      if (deleteId === undefined) return { machines: [...(await poolDriver.list(access))] };
      await poolDriver.delete(access, deleteId);
      return { machines: [] };
    });
  }

  /** Only a list is tried on several members, because repeating it changes nothing. */
  async list(access: DriverAccess) {
    const { view, hostId } = this.#deps;
    const known = view.aliveIds().filter((member) => member === this.#members.get(access.driver));
    const candidates = new Set([...known, hostId, ...view.aliveIds()]);
    let missing: unknown;
    for (const member of [...candidates].slice(0, TRIED_MEMBERS)) {
      try {
        const machines = await this.#run(member, { access });
        this.#members.set(access.driver, member);
        return machines;
      } catch (error) {
        if (!(error instanceof ShoalError && error.code === 'not-found')) throw error;
        missing ??= error;
      }
    }
    throw missing;
  }

  async create(access: DriverAccess, name: string, userData: string) {
    return (await this.#change({ access, create: { name, userData } }))[0]?.id ?? '';
  }

  async delete(access: DriverAccess, deleteId: string) {
    await this.#change({ access, deleteId });
  }

  #change(request: RequestOf<typeof driverCall>) {
    // Looking for another member here would delay the call, and a successor waits only so long for a new machine.
    return this.#run(this.#members.get(request.access.driver) ?? this.#deps.hostId, request);
  }

  async #run(member: HostId, request: RequestOf<typeof driverCall>) {
    const { calls, view } = this.#deps;
    try {
      return (await calls.call(member, driverCall, request)).machines;
    } catch (error) {
      const message = msg('machine-pools.on-host', { host: view.nameOf(member), reason: messageOfError(error) });
      throw new ShoalError(error instanceof ShoalError ? error.code : 'not-ready', message);
    }
  }
}
