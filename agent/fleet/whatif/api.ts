import type { WhatIf, WhatIfQuery } from '../../../protocol/schemas/fleet/whatif.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';

export interface WhatIfCaller {
  readonly tenant: Tenant;
  readonly mayRead: (stack: string) => boolean;
  readonly signal: AbortSignal;
}

export interface WhatIfApi {
  /**
   * Predicts the loss of a host, of a zone, or of every single host. It changes nothing.
   *
   * @throws ShoalError not-found, conflict, invalid-request, rate-limited
   */
  whatIf(query: WhatIfQuery, caller: WhatIfCaller): Promise<WhatIf>;
}
