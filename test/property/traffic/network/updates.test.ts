import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KernelRules } from '../../../../agent/traffic/network/core/kernel-rules.ts';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import { NetworkModel } from '../../../../agent/traffic/network/core/network-model.ts';
import { ADDRESSES, APP_ADDRESSES, APPS, networkUpdate } from '../../../framework/network-updates.ts';
import { stateOf } from '../../../unit/traffic/network/dns-fixture.ts';

const empty = stateOf('10.208.1.0/24', { range: '10.208.0.0/12', appAddressRange: '10.216.0.0/13' });
const updates = fc.array(networkUpdate, { maxLength: 12 });

/** The rules of each chain, and the sorted elements of each set and map. */
type Kernel = Map<string, string[]>;

const referencesOf = (text: string) => text.match(/(?<=@|jump |goto )(?!th,)\w+/g) ?? [];
const keyOf = (element: string) => element.split(' : ')[0];

/** Runs a script. Like the kernel, it refuses to use what is missing, and to delete what is in use. */
function run(script: string, kernel: Kernel = new Map()): Kernel {
  const openPorts = /^table inet shoal \{.*^\}$/ms.exec(script);
  if (openPorts) kernel.set('inet', [openPorts[0]]);
  for (const [line, verb, kind, name = '', rest = ''] of script.matchAll(/^(\w+) (\w+) ip shoal (\w+) ?(.*)/gm)) {
    const isDeclaration = verb === 'add' && kind !== 'rule' && kind !== 'element';
    assert(kernel.has(name) !== isDeclaration && referencesOf(rest).every((each) => kernel.has(each)), line);
    const [content, items] = [kernel.get(name) ?? [], rest.slice(2, -2).split(', ')];
    if (isDeclaration || verb === 'flush') kernel.set(name, []);
    else if (kind === 'rule') content.push(rest);
    else if (kind === 'element') {
      const others = content.filter((each) => !items.map(keyOf).includes(keyOf(each)));
      assert.equal(content.length - others.length, verb === 'add' ? 0 : items.length, line);
      kernel.set(name, verb === 'add' ? [...others, ...items].sort() : others);
    } else {
      assert(!referencesOf([...kernel.values()].join()).some((each) => each === name), line);
      kernel.delete(name);
    }
  }
  return kernel;
}

it('after any series of updates, the kernel has what a full load gives it', async () => {
  await fc.assert(
    fc.property(updates, (series) => {
      const model = new NetworkModel(empty);
      const rules = new KernelRules(model);
      const kernel = run(rules.script);
      for (const update of series) {
        model.apply(update);
        assert.deepEqual(
          run(rules.update(update), kernel),
          run(new KernelRules(new NetworkModel(model.state())).script),
        );
      }
      assert.deepEqual(run(rules.script), kernel);
    }),
  );
});

it('after any series of updates, names resolve as after a full load', async () => {
  const names = [
    ...[...APPS, 'any'].flatMap((app) => [app, `tasks.${app}`, `1.${app}`, `shop-${app}-1`, `${app}.shop.internal`]),
    ...[...ADDRESSES, ...APP_ADDRESSES].map((address) => `${address.split('.').reverse().join('.')}.in-addr.arpa`),
  ];
  const answersOf = (resolver: NameResolver) =>
    ['10.208.1.1', ...ADDRESSES]
      .flatMap((client) => names.map((name) => resolver.resolve(client, name)))
      .map((answer) => (answer.kind === 'found' ? { ...answer, addresses: answer.addresses.toSorted() } : answer));
  await fc.assert(
    fc.property(updates, (series) => {
      const [model, resolver] = [new NetworkModel(empty), new NameResolver(empty)];
      for (const update of series) {
        model.apply(update);
        resolver.update(update);
      }
      expect(answersOf(resolver)).toEqual(answersOf(new NameResolver(model.state())));
    }),
  );
});

it('any update can be undone', async () => {
  await fc.assert(
    fc.property(updates, networkUpdate, (series, last) => {
      const model = new NetworkModel(empty);
      for (const update of series) model.apply(update);
      const before = [model.state(), model.local];
      model.apply(model.apply(last));
      expect([model.state(), model.local]).toEqual(before);
    }),
  );
});
