import type { RebootPlan, RebootRequest } from '../../../protocol/schemas/fleet/reboot.ts';

/** What routes use of the reboots module. */
export interface RebootsApi {
  /** Returns the order of the hosts and the apps that will be down. It changes nothing. @throws ShoalError not-found, conflict */
  planReboot(request: RebootRequest): Promise<RebootPlan>;
}
