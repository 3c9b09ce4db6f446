import type { Silence } from '../../../../protocol/schemas/health/silence.ts';

/** What routes use of silences. */
export interface SilencesApi {
  readonly silences: {
    /** Lists the silences that have not ended, oldest first. */
    list(): readonly Silence[];
  };
}
