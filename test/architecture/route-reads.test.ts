import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

it('only liveRoutes lists the records of routes, so that those of a deleted app do not count', () => {
  expect(
    sourcesIn('agent')
      .filter((file) => /\brouteRecords\.prefix\(/.test(codeOf(file)))
      .sort(),
  ).toEqual([
    'agent/traffic/ingress/core/live-routes.ts',
    // An unreadable route keeps its address, whichever app it belongs to.
    'agent/traffic/ingress/core/route-decisions.ts',
    // A preview stays protected by the routes of a deleted app.
    'agent/traffic/ingress/core/route-table.ts',
    // It finds the routes to delete.
    'agent/traffic/ingress/records.ts',
  ]);
});
