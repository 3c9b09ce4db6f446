import { describe, expect, it } from 'vitest';
import { routes } from '../../protocol/generated/api-routes.ts';
import { routeOf } from '../../protocol/resources/client.ts';
import { resourceKinds } from '../../protocol/schemas/resource-kinds.ts';
import { generatedRoutes, leftOut } from './coverage.ts';

describe('the write operations of the API', () => {
  it('each have an action, or a reason for having none', () => {
    const writes = Object.entries(routes).flatMap(([name, { method }]) => (method === 'GET' ? [] : name));
    // One action changes all declared resources, and lists the kinds that it leaves out.
    const declared = resourceKinds.flatMap((kind) =>
      ['put', 'delete', ...Object.keys(kind.actions ?? {})].map((verb) => routeOf(kind, verb)),
    );
    const others = [...generatedRoutes, ...Object.values(leftOut).flat()].filter((name) => !declared.includes(name));
    expect([...others, ...new Set(declared)].toSorted()).toEqual(writes.toSorted());
  });
});
