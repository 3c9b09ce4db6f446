import { type Detail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { REFUSAL_DETAIL_MAX } from '../../../../protocol/schemas/foundation/operation.ts';

/** What the `near` rules of an app mean for one auction. */
export interface NearZones {
  /** How many of the rules each zone meets. */
  readonly matches: ReadonlyMap<string, number>;
  /** Explains each rule to the user. */
  readonly notes: readonly Detail[];
}

/** @param zonesOf returns the zone of each replica of an app (`stack/name`) */
export function nearZones(apps: readonly string[], zonesOf: (app: string) => readonly string[]): NearZones {
  const matches = new Map<string, number>();
  const notes = [...new Set(apps)].map((app) => {
    const zones = [...new Set(zonesOf(app))].sort();
    for (const zone of zones) matches.set(zone, (matches.get(zone) ?? 0) + 1);
    return zones.length === 0
      ? msg('placement.near-missing', { app })
      : msg('placement.near', {
          app,

          zones: zones.map((zone) => zone || msg('placement.no-value')),
        });
  });
  return { matches, notes: notes.map((note) => toDetail(note, REFUSAL_DETAIL_MAX)) };
}
