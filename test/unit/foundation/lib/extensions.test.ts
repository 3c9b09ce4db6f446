import { expect, it } from 'vitest';
import {
  type Contributor,
  definePoint,
  defineProvider,
  Extensions,
} from '../../../../agent/foundation/lib/extensions.ts';

const report = definePoint<string>({ name: 'test.report', description: '' });
const check = (...keys: string[]) => definePoint<string>({ name: 'test.check', description: '', keys });
const handler = (...keys: string[]) =>
  defineProvider<string>({ name: 'test.handler', description: '', keys, default: 'default' });

function connected(...contributors: Contributor[]): Extensions {
  const extensions = new Extensions();
  extensions.connect(contributors);
  return extensions;
}

it('returns implementations in the order of the modules and of their declarations', () => {
  const extensions = connected(
    { folder: 'one', declared: { a: check('put', 'delete'), b: check('put') }, implementations: { b: 'B', a: 'A' } },
    { folder: 'two' },
    { folder: 'three', declared: { c: check('put'), report }, implementations: { c: 'C', report: 'R' } },
  );
  expect(extensions.all(check('put'))).toEqual(['A', 'B', 'C']);
  expect(extensions.all(check('delete'))).toEqual(['A']);
  expect(extensions.all(check('list'))).toEqual([]);
  expect(extensions.all(report)).toEqual(['R']);
});

it.each([
  ['fewer', { declared: { report } }],
  ['more', { implementations: { report: 'R' } }],
])('refuses a module that implements %s than it declares', (_, contributor) => {
  expect(() => connected({ folder: 'one', ...contributor })).toThrow('one must both declare and implement report');
});

it('allows one implementation for each key of an exclusive point', () => {
  const adding = (folder: string, key: string) => ({
    folder,
    declared: { handle: handler(key) },
    implementations: { handle: folder },
  });
  const extensions = connected(adding('one', 'put'), adding('two', 'delete'));
  expect(extensions.one(handler('delete'))).toBe('two');
  expect(() => extensions.one(handler('list'))).toThrow('0 modules add test.handler for list');
  expect(() => connected(adding('one', 'put'), adding('two', 'put'))).toThrow('two adds a second test.handler for put');
});

it('uses a default only if modules are left out on purpose, and none fills the point', () => {
  const extensions = new Extensions({ usesDefaults: true });
  extensions.connect([{ folder: 'one', declared: { handle: handler('put') }, implementations: { handle: 'one' } }]);
  expect([extensions.one(handler('put')), extensions.one(handler('list'))]).toEqual(['one', 'default']);
});

it('cannot be read while later modules are still missing', () => {
  expect(() => new Extensions().all(report)).toThrow('test.report was read before all modules were created');
});
