import { describe, expect, it } from 'vitest';
import { routes } from '../../protocol/generated/api-routes.ts';
import { generatedRoutes, leftOut } from './coverage.ts';

describe('the write operations of the API', () => {
  it('each have an action, or a reason for having none', () => {
    const writes = Object.entries(routes).flatMap(([name, { method }]) => (method === 'GET' ? [] : name));
    expect([...generatedRoutes, ...Object.values(leftOut).flat()].toSorted()).toEqual(writes.toSorted());
  });
});
