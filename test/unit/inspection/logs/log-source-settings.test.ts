import { expect, it } from 'vitest';
import { specFromFlags } from '../../../../agent/cli/parse/spec.ts';
import { validateSpec } from '../../../../agent/workloads/apps/core/validate-spec.ts';
import { mapCompose } from '../../stacks/compose/map-compose.ts';

const settings = { logFiles: ['/log/*.log'], devLog: true as const };

it('maps log files and /dev/log from x-shoal, and names an invalid path', () => {
  const { apps } = mapCompose({ web: 'x-shoal: { logFiles: [/log/*.log], devLog: true }' });
  expect(apps.web?.spec).toMatchObject(settings);
  expect(mapCompose({ web: 'x-shoal: { logFiles: [app.log] }' }).text).toMatch(/^error .*logFiles/m);
});

it('sets, keeps and removes them with flags', () => {
  const apply = (base: object, flags: object) =>
    specFromFlags(base, flags, [], { env: {}, readFile: () => expect.fail() });
  expect(apply({}, { logFile: ['/log/*.log'], devLog: true })).toEqual(settings);
  expect(apply(settings, {})).toEqual(settings);
  expect(apply(settings, { logFiles: false, devLog: false })).toEqual({});
});

it('refuses an invalid path, and a second mount at /dev/log', () => {
  const spec = { image: 'app', logFiles: ['/a', '/*/b'], devLog: true as const, binds: ['/dev/log:/dev/log'] };
  expect(validateSpec(spec, undefined).map(({ pointer }) => pointer)).toEqual(['/spec/logFiles/1', '/spec/devLog']);
});
