import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as formats from '../../../console/format/row-formats.ts';
import { lines } from '../../../console/format/rules.ts';
import { expressionOf, presetOf } from '../../../console/format/schedule-preset.ts';
import { formOf, type Request, requestOf } from '../../../console/screens/workloads/deploy/draft.ts';
import { cellsOfVolume, volumeOfCells } from '../../../console/screens/workloads/deploy/volume-draft.ts';
import { nextTick } from '../../../protocol/workloads/schedule.ts';

const name = fc.stringMatching(/^[a-z][a-z0-9]{0,5}$/);
const path = fc.stringMatching(/^(\/[a-z0-9.]{1,5}){1,3}$/);
const port = fc.integer({ min: 1, max: 65_535 });
const on = fc.constant(true);
const some = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 1, maxLength: 3 });
const text = (...parts: (string | fc.Arbitrary<string | number>)[]) =>
  fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((all) => all.join(''));
const maybe = (...parts: Parameters<typeof text>) => fc.oneof(fc.constant(''), text(...parts));
const plain = { noNullPrototype: true };

const volume = fc.record(
  {
    name,
    target: text(path, maybe(':a b')),
    sharing: fc.constantFrom('shared', 'per-replica'),
    readOnly: fc.boolean(),
    multiWriter: on,
    noCopy: on,
    noBackup: on,
    subpath: fc.record({ path: name, isFile: fc.boolean() }, plain),
  },
  { ...plain, requiredKeys: ['name', 'target'] },
);

const request: fc.Arbitrary<Request> = fc.record({
  routes: some(
    fc.oneof(
      text(maybe(name, '.example.com', maybe(path), ':'), port),
      text(fc.constantFrom('', 'tcp/', 'udp/'), maybe(port, ':'), port),
      text('tls/', name, '.example.com:', port),
    ),
  ),
  spec: fc.record({
    image: name,
    volumes: some(volume),
    ports: some(
      fc.record(
        { container: port, host: port, address: fc.ipV4(), protocol: fc.constant('udp') },
        { requiredKeys: ['container'] },
      ),
    ),
    secrets: some(
      fc.oneof(
        fc.record({ name, env: name }),
        fc.record(
          { name, target: path, uid: fc.nat(), gid: fc.nat(), mode: fc.constant('0440') },
          { requiredKeys: ['name'] },
        ),
      ),
    ),
    scratch: some(fc.record({ name, target: path, readOnly: on }, { requiredKeys: ['name', 'target'] })),
    networks: some(fc.record({ name, aliases: some(name) }, { requiredKeys: ['name'] })),
    constraints: some(fc.record({ label: name, op: fc.constantFrom('==', '!=', 'in', '>=', '<'), values: some(name) })),
    affinity: some(
      fc.oneof(
        fc.record(
          { app: name, rule: fc.constantFrom('with', 'apart'), required: on },
          { requiredKeys: ['app', 'rule'] },
        ),
        fc.record({ app: text(name, '/', name), rule: fc.constant('near') }),
      ),
    ),
    spread: fc.uniqueArray(
      fc.record({ label: name, weights: fc.dictionary(name, port, { minKeys: 1 }) }, { requiredKeys: ['label'] }),
      { minLength: 1, maxLength: 3, selector: ({ label }) => label },
    ),
    gpus: fc.constantFrom('all', '2', 'device=0,GPU-3a'),
    securityOpt: some(fc.oneof(fc.constantFrom('no-new-privileges', 'seccomp=unconfined'), text('label=type:', name))),
    binds: some(text(path, ':', path, maybe(':', fc.constantFrom('ro', 'rw', 'ro,z')))),
    devices: some(text(path, maybe(':', path), maybe(':rw'))),
    tmpfs: some(text(path, maybe(':size=', port, 'm', maybe(',noexec')))),
    ulimits: some(text('nofile=', port, maybe(':-1'))),
    sysctls: some(text('net.', name, '=', name, maybe('=1 2'))),
    extraHosts: some(text(name, ':', fc.oneof(fc.ipV4(), fc.ipV6()))),
  }),
});

const formatsByField = {
  routes: formats.route,
  ports: formats.port,
  secrets: formats.secret,
  scratch: formats.scratch,
  networks: formats.network,
  constraints: formats.constraint,
  affinity: formats.affinity,
  spread: formats.spread,
  gpus: formats.gpus,
  securityOpt: formats.securityOption,
  binds: formats.hostMount,
  devices: formats.hostMount,
  tmpfs: formats.tmpfs,
  ulimits: formats.ulimit,
  sysctls: formats.pair(),
  extraHosts: formats.extraHost,
};

describe('the rows of the deploy form', () => {
  it('lose no property of a request, even if every row is written again from its cells', async () => {
    await fc.assert(
      fc.property(request, (given) => {
        const form = formOf(given);
        const rewritten = Object.entries(formatsByField).map(([field, { read, write }]) => [
          field,
          lines(form[field as keyof typeof formatsByField])
            .map((line) => write(read(line)))
            .join('\n'),
        ]);
        const volumes = form.volumes.map((each) => volumeOfCells(cellsOfVolume(each), each));
        // Without the previous request, nothing can be taken from it.
        const read = requestOf({ ...form, ...Object.fromEntries(rewritten), volumes }, {});
        expect(read).toEqual({ request: given, unparsed: new Set() });
      }),
    );
  });

  it('keep the subpath of a volume whose path is changed', async () => {
    await fc.assert(
      fc.property(volume, path, (before, target) => {
        expect(volumeOfCells({ ...cellsOfVolume(before), target }, before)).toEqual({ ...before, target });
      }),
    );
  });
});

it.each([
  [formats.stackRoute, 'web=shop.example.com/api:80', { app: 'web', host: 'shop.example.com', path: '/api' }],
  [formats.stackRoute, 'web=shop.example.com:', { host: 'shop.example.com', targetPort: '' }],
  [formats.destination, '10.0.0.0/8:80-90/udp', { range: '10.0.0.0/8', ports: '80-90', protocol: 'udp' }],
  [formats.hostAndPath, '[fd00::1]:/a:b', { host: '[fd00::1]', path: '/a:b' }],
  [formats.scaleSchedule, '0 8 * * 1-5,duration=12h,min=5', { days: '1-5', time: '08:00', min: '5' }],
  [formats.scaleSchedule, '0 8,9 1 * *,duration=1h,min=2,timezone=UTC', { days: 'cron', cron: '0 8,9 1 * *' }],
  [formats.backupAddress, 's3:http://minio:9000/b/p/q', { endpoint: 'http://minio:9000', bucket: 'b', prefix: 'p/q' }],
  [formats.backupAddress, 'sftp://u@h:23//srv', { user: 'u', host: 'h', port: '23', path: '/srv' }],
])('reads and writes row %#', ({ read, write }, line, cells) => {
  expect(read(line)).toMatchObject(cells);
  expect(write(read(line))).toBe(line);
});

it('shows a schedule as a preset only if that runs at the same times', async () => {
  const field = (...values: string[]) => fc.constantFrom('*', ...values);
  const cron = text(
    field('*/15', '0', '59'),
    ' ',
    field('3', '23', '*/2'),
    ' ',
    field('1', '31'),
    ' ',
    field('2'),
    ' ',
    field('0', '1-5', '0,6'),
  );
  const expression = fc.oneof(cron, fc.constantFrom('@hourly', '@daily', '@weekly', '@monthly'));
  await fc.assert(
    fc.property(expression, fc.integer({ min: 0, max: 2 ** 41 }), (typed, nowMs) => {
      const preset = presetOf(typed);
      fc.pre(preset !== undefined);
      expect(nextTick({ expression: expressionOf(preset) }, nowMs)).toBe(nextTick({ expression: typed }, nowMs));
    }),
  );
});
