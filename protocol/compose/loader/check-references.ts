import { type Message, msg } from '../../messages/message.ts';
import type { LoadContext } from './load-context.ts';
import { checkDepth, LoadError } from './load-error.ts';
import { child, entriesOf, itemsOf, type Node, textOf } from './tree.ts';

const TEST_KINDS = ['CMD', 'CMD-SHELL', 'NONE'];
export const RESOURCE_SECTIONS = ['networks', 'volumes', 'secrets', 'configs'] as const;

/** Returns the names that a service uses from a top-level section, each with the value that names it. */
export function referencesOf(service: Node, section: (typeof RESOURCE_SECTIONS)[number]): [string, Node][] {
  if (section === 'networks') return entriesOf(child(service, section));
  return [...itemsOf(child(service, section)), ...itemsOf(child(service, 'build', section))]
    .filter(
      (item) => child(item, 'source')?.value && (section !== 'volumes' || child(item, 'type')?.value === 'volume'),
    )
    .map((item) => [textOf(child(item, 'source')), item]);
}

/** Reports undefined names, keys that contradict each other, and dependency cycles. */
export function checkReferences(root: Node, inactive: ReadonlySet<string>, context: LoadContext): void {
  const refuse = ({ at }: Node, message: Message) => context.report('error', at, message);
  const services = new Map(entriesOf(child(root, 'services')));
  for (const service of services.values()) {
    if (!['image', 'build', 'provider'].some((key) => child(service, key)?.value))
      refuse(service, msg('loader.no-image'));
    const mode = child(service, 'network_mode');
    if (mode?.value && referencesOf(service, 'networks').length > 0) {
      refuse(mode, msg('loader.exactly-one', { keys: ['network_mode', 'networks'] }));
    }
    const inline = child(service, 'build', 'dockerfile_inline');
    if (inline?.value && child(service, 'build', 'dockerfile')?.value) {
      refuse(inline, msg('loader.exactly-one', { keys: ['dockerfile', 'dockerfile_inline'] }));
    }
    const scale = child(service, 'scale');
    const replicas = child(service, 'deploy', 'replicas');
    if (scale && replicas && scale.value !== replicas.value) {
      refuse(scale, msg('loader.exactly-one', { keys: ['scale', 'deploy.replicas'] }));
    }
    const [test] = itemsOf(child(service, 'healthcheck', 'test'));
    if (test && !TEST_KINDS.includes(textOf(test)))
      refuse(test, msg('loader.expected-choice', { choices: TEST_KINDS }));
    for (const section of RESOURCE_SECTIONS) {
      for (const [name, node] of referencesOf(service, section)) {
        if (!child(root, section, name)) refuse(node, msg('loader.undefined', { name, section }));
      }
    }
    for (const [name, node] of entriesOf(child(service, 'depends_on'))) {
      if (services.has(name)) continue;
      if (!inactive.has(name)) refuse(node, msg('loader.undefined', { name, section: 'services' }));
      else if (child(node, 'required')?.value) refuse(node, msg('loader.inactive-dependency', { name }));
    }
  }
  for (const section of ['secrets', 'configs']) {
    const keys = ['file', 'environment', ...(section === 'configs' ? ['content'] : [])];
    for (const [, node] of entriesOf(child(root, section))) {
      if (child(node, 'external')?.value || child(node, 'driver')) continue;
      if (keys.filter((key) => child(node, key)).length !== 1) refuse(node, msg('loader.exactly-one', { keys }));
    }
  }
  checkCycles(services);
}

function checkCycles(services: ReadonlyMap<string, Node>): void {
  const checked = new Set<string>();
  const visit = (name: string, before: readonly string[]) => {
    if (checked.has(name)) return;
    const chain = [...before, name];
    for (const [next, { at }] of entriesOf(child(services.get(name), 'depends_on'))) {
      if (chain.includes(next)) {
        throw new LoadError(at, msg('loader.dependency-cycle', { names: [...chain.slice(chain.indexOf(next)), next] }));
      }
      checkDepth(chain.length, at);
      visit(next, chain);
    }
    checked.add(name);
  };
  for (const name of services.keys()) visit(name, []);
}
