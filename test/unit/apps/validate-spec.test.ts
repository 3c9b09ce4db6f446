import { describe, expect, it } from 'vitest';
import { validateSpec } from '../../../agent/apps/core/validate-spec.ts';
import type { VersionSpec } from '../../../protocol/schemas/version.ts';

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
