import { describe, expect, it } from 'vitest';
import { mapCompose } from './map-compose.ts';

describe('Swarm templates', () => {
  it('stay in a host name for the host to expand, and do not become an alias', () => {
    const { apps, text } = mapCompose({ db: 'hostname: "db{{.Task.Slot}}x", deploy: { endpoint_mode: dnsrr }' });
    expect(apps.db?.spec).toMatchObject({ hostname: 'db{{.Task.Slot}}x', endpointMode: 'dnsrr' });
    expect(apps.db?.spec.networks?.[0]?.aliases).toEqual(['shop_db']);
    expect(text).not.toContain('warning');
  });

  it('give each replica of each service its own volume', () => {
    const service = 'volumes: ["data:/data"], deploy: { replicas: 3 }';
    const top = 'volumes: { data: { name: "{{.Service.Name}}-{{.Task.Slot}}" } }';
    const { apps } = mapCompose({ a: service, b: service }, { top });
    const volumes = Object.values(apps).flatMap(({ spec }) => spec.volumes ?? []);
    expect(volumes.map(({ sharing }) => sharing)).toEqual(['per-replica', 'per-replica']);
    expect(volumes[0]?.name).not.toBe(volumes[1]?.name);
  });

  it.each([
    ['hostname: "{{.Task.Number}}"', '', /^error .*hostname: .*\.Task\.Slot/m],
    ['environment: { A: "{{len .Task.ID}}" }', '', /^warning .*environment.*does not expand/m],
    ['volumes: ["./data{{.Task.Slot}}:/data"]', '', /^error .*use a local volume/m],
    ['volumes: ["data:/data"]', 'volumes: { data: { name: "{{.Node.ID}}" } }', /^error .*use a local volume/m],
    ['volumes: ["data:/data"]', 'volumes: { data: { name: "d{{.Task.Slot}}", external: true } }', /^error /m],
  ])('are reported in %s %s', (service, top, expected) => {
    expect(mapCompose({ db: service }, { top }).text).toMatch(expected);
  });
});
