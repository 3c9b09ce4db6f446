import { describe, expect, it } from 'vitest';
import { validateSpec } from '../../../../agent/workloads/apps/core/validate-spec.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

describe('the network fields of a spec', () => {
  it.each<[Partial<VersionSpec>, string[]]>([
    [{ networkMode: 'host', health: { http: { port: 80 } } }, []],
    [{ networkMode: 'none', health: { command: ['true'] } }, []],
    [{ networkMode: 'none', health: { http: { port: 80 } } }, ['/spec/health/http']],
    [{ networkMode: 'none', health: { tcp: { port: 80 } } }, ['/spec/health/tcp']],
    [{ networkMode: 'host', ports: [{ container: 80 }] }, ['/spec/ports']],
    [{ networkMode: 'host', networks: [{ name: 'default' }] }, ['/spec/networks']],
  ])('%j has errors at %j', (fields, pointers) => {
    expect(validateSpec({ image: 'nginx', ...fields }, 1).map(({ pointer }) => pointer)).toEqual(pointers);
  });
});

it('refuses the placeholder that guests see in any field of every container', () => {
  const container = { image: 'nginx', env: { A: '(hidden)', B: 'not (hidden)' } };
  const spec = {
    ...container,
    health: { command: ['(hidden)'] },
    labels: { 'traefik.users': '(hidden)' },
    initContainers: [{ name: 'init', ...container }],
    sidecars: [{ name: 'side', ...container }],
  };
  expect(validateSpec(spec, 1).map(({ pointer }) => pointer)).toEqual([
    '/spec/env/A',
    '/spec/health/command/0',
    '/spec/initContainers/0/env/A',
    '/spec/sidecars/0/env/A',
  ]);
});
