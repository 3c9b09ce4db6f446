import type { DanglingReference } from '../../../protocol/schemas/tenancy/dangling-reference.ts';

/** The functions of the integrity module that routes call. */
export interface IntegrityApi {
  danglingReferences(): readonly DanglingReference[];
}
