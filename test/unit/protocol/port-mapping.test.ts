import { describe, expect, it } from 'vitest';
import { parsePortMapping, portRuns } from '../../../protocol/workloads/port-mapping.ts';
import { expandShorthands } from '../../../protocol/workloads/spec-shorthands.ts';

const tcp = { protocol: 'tcp' };

describe('port mappings', () => {
  it.each([
    ['127.0.0.1:5432:5433', [{ address: '127.0.0.1', host: 5432, container: 5433, ...tcp }]],
    ['127.0.0.1::80/udp', [{ address: '127.0.0.1', container: 80, protocol: 'udp' }]],
    ['8000-8001', [8000, 8001].map((container) => ({ container, ...tcp }))],
    ['9000-9001:80-81', [0, 1].map((offset) => ({ host: 9000 + offset, container: 80 + offset, ...tcp }))],
  ])('%s is parsed', (text, ports) => expect(parsePortMapping(text)).toEqual(ports));

  it.each([
    '',
    '0',
    '65536',
    '90-80',
    '80-82:80-81',
    '80:80-81',
    '0:80',
    '1-257',
    '127.0.0.1:80',
    '[::1]:80:80',
    '80/sctp',
  ])('"%s" is refused', (text) => expect(parsePortMapping(text)).toBeUndefined());

  it('are joined into ranges only while address, protocol and both numbers continue', () => {
    const ports = ['80-82', '83/udp', '84:84/udp', '127.0.0.1:85-86:85-86/udp', '127.0.0.1:90:87/udp'];
    const runs = portRuns(ports.flatMap((text) => parsePortMapping(text) ?? []));
    expect(runs.map(({ prefix, host, container }) => `${prefix}${host}:${container}`)).toEqual([
      ':80-82',
      ':83',
      '84:84',
      '127.0.0.1:85-86:85-86',
      '127.0.0.1:90:87',
    ]);
  });

  it('may be written in a spec file', () => {
    const read = {
      memory: String,
      memoryReservation: String,
      cpu: String,
      cpuReservation: String,
      shmSize: String,
      stopGrace: String,
      timeout: String,
    };
    const ports = [
      { container: 80, ...tcp },
      { container: 81, ...tcp },
      { container: 82, ...tcp },
      { container: 83 },
      'x',
    ];
    expect(expandShorthands({ ports: [80, '81-82', { container: 83 }, 'x'] }, read)).toEqual({
      ok: true,
      spec: { ports },
    });
  });
});
