import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { MachinePool, MachinePoolRequest } from '../../../protocol/schemas/fleet/machine-pool.ts';

/** What the HTTP API uses of machine pools. */
export interface MachinePoolsApi {
  readonly machinePools: {
    list(): MachinePool[];
    /** Encrypts the credentials of a request. @throws ShoalError invalid-request for a variable that is not allowed */
    putCommand(name: string, request: MachinePoolRequest): CommandOf<'machine-pool.put'>;
  };
}
