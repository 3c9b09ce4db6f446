import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { type ExtraFlags, withExtras } from '../../../../agent/cli/flags/extra-containers.ts';
import { withSpecFlags } from '../../../../agent/cli/flags/spec.ts';
import type { DraftSpec } from '../../../../agent/cli/parse/spec.ts';
import { parseSpecFile } from '../../../../agent/cli/parse/spec-file.ts';
import { sumOf } from '../../../../agent/inspection/metrics/core/rates.ts';
import { validateSpec } from '../../../../agent/workloads/apps/core/validate-spec.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import { replicaLimitOf, replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';

const MiB = 1024 ** 2;
const a = { name: 'a', image: 'busybox' };
const scratch = [{ name: 'logs', target: '/logs' }];
const readFile = () => Buffer.from('text');

describe('a spec with extra containers', () => {
  const many = Array.from({ length: 8 }, (_, at) => ({ name: `v${at}`, target: `/v${at}` }));
  it.each<[Partial<VersionSpec>, string]>([
    [{ sidecars: [{ ...a, name: 'main' }] }, '/spec/sidecars/0/name'],
    [{ initContainers: [{ ...a, name: 'pause' }] }, '/spec/initContainers/0/name'],
    [{ initContainers: [a], sidecars: [a] }, '/spec/sidecars/0/name'],
    [{ sidecars: [{ ...a, image: 'A//b' }] }, '/spec/sidecars/0/image'],
    [{ sidecars: [{ ...a, pid: 'container:other' }] }, '/spec/sidecars/0/pid'],
    [{ sidecars: [{ ...a, scratch, volumes: scratch }] }, '/spec/sidecars/0/scratch/0/target'],
    [{ sidecars: [{ ...a, files: [{ path: '/proc/x', content: '' }] }] }, '/spec/sidecars/0/files/0/path'],
    [
      { sidecars: [{ ...a, memoryBytes: MiB, memoryReservationBytes: 2 * MiB }] },
      '/spec/sidecars/0/memoryReservationBytes',
    ],
    [{ scratch, sidecars: [{ ...a, scratch: many }] }, '/spec/scratch'],
  ])('is refused with %j', (change, pointer) => {
    expect(validateSpec({ image: 'app', ...change }, undefined).map((error) => error.pointer)).toEqual([pointer]);
  });

  it.each([
    [{}, 100, 100],
    [{ sidecars: [{ memoryBytes: 10 * MiB }, { memoryBytes: 20 * MiB }] }, 130, 130],
    [{ sidecars: [{}] }, 164, undefined],
    [{ sidecars: [{ memoryBytes: 10 * MiB }], initContainers: [{ memoryBytes: 500 * MiB }, {}] }, 500, 110],
  ])('reserves memory for %j', (change, reservedMiB, limitMiB) => {
    const spec = { memoryBytes: 100 * MiB, ...change };
    expect([replicaReservationOf(spec).memoryReservationBytes, replicaLimitOf(spec)]).toEqual([
      reservedMiB * MiB,
      limitMiB && limitMiB * MiB,
    ]);
  });

  it('keeps all its images from garbage collection', () => {
    const spec = { image: 'app', sidecars: [a, { ...a, name: 'constructor' }] };
    const pins = imagesOf({ spec, resolvedImage: 'app@1', extraImages: { a: 'busybox@2' } });
    expect(pins.map(({ resolvedImage }) => resolvedImage)).toEqual(['app@1', 'busybox@2', undefined]);
  });

  it('counts the traffic of its shared network once', () => {
    expect(
      sumOf([
        [1, 2, 30, 40, 5, 6],
        [1, 2, 30, 40, 5, 6],
      ]),
    ).toEqual([2, 4, 30, 40, 10, 12]);
  });
});

describe('the CLI', () => {
  const apply = (flags: ExtraFlags, base: DraftSpec = {}) =>
    withExtras(base, flags, () => withSpecFlags(new Command()).options, { env: {}, readFile });

  it('reads a container like the arguments of docker run', () => {
    const { sidecars } = apply({ sidecar: [`a -m 16m -e "A=b c" --scratch logs:/logs -u 7 busybox tail -F -e 'x y'`] });
    expect(sidecars).toEqual([
      { ...a, memoryBytes: 16 * MiB, env: { A: 'b c' }, scratch, user: '7', command: ['tail', '-F', '-e', 'x y'] },
    ]);
  });

  it('replaces a container of the same name in place, and removes one', () => {
    const base = { scratch, initContainers: [a, { ...a, name: 'b' }] };
    expect(
      apply({ initContainer: ['c new', 'a new'] }, base).initContainers?.map(({ name, image }) => name + image),
    ).toEqual(['anew', 'bbusybox', 'cnew']);
    expect(apply({ removeContainer: ['a', 'b'] }, base)).toEqual({ scratch, initContainers: [], sidecars: [] });
  });

  it.each<[ExtraFlags, RegExp]>([
    [{ sidecar: ['busybox'] }, /^--sidecar: expected/],
    [{ sidecar: ['a busybox "open'] }, /^--sidecar: expected/],
    [{ sidecar: ['a -p 80 busybox'] }, /^--sidecar: unknown option '-p'/],
    [{ initContainer: ['a -m lots busybox'] }, /^--init-container: --memory/],
    [{ removeContainer: ['a'] }, /^--remove-container: /],
  ])('refuses %j', (flags, message) => expect(() => apply(flags)).toThrow(message));

  it('expands shorthands and reads files in a spec file', async () => {
    const text =
      'sidecars: [{ name: a, image: busybox, memory: 16m, secrets: [key], files: [{ path: /a, source: a }] }]';
    expect((await parseSpecFile(text, 'app.yaml', readFile)).spec.sidecars).toEqual([
      { ...a, memoryBytes: 16 * MiB, secrets: [{ name: 'key' }], files: [{ path: '/a', content: 'text' }] },
    ]);
  });
});
