import type { DanglingReference } from '../../protocol/schemas/dangling-reference.ts';

/** The functions of the integrity module that routes call. */
export interface IntegrityApi {
  danglingReferences(): readonly DanglingReference[];
}
