import assert from 'node:assert';
import { expect } from 'vitest';
import { recordKinds } from '../../../../../agent/daemon/modules.ts';
import { loadLazyModules } from '../../../../mixed/simulated/runtime.ts';
import { createSharedApi } from '../../../../mixed/simulated/shared-api.ts';
import { SimulatedWorld } from '../../../../mixed/simulated/simulated-world.ts';
import { LAYOUT, setUpCompany } from './company.ts';
import { tryKind } from './try-kind.ts';

/** The kinds that every stack depends on. docs/problems/troubleshooting.md says what waits for them. */
export const MESH_WIDE = [
  'meshkeys',
  'subnets',
  'settings/network',
  'settings/ingress',
  'settings/sign-in-policy',
  'settings/stack-defaults',
  'settings/default-backups',
  'settings/restore',
];

/** The kinds whose loss does the most harm. A second word chooses the record: `h3` and `shop/agent` are the worker and its app. */
export const CRITICAL = [
  'volumes',
  'volumecopies',
  'databases',
  'backups',
  'manifests',
  'routes',
  'removedusers',
  'owners',
  'allowlists',
  'stacks',
  'apps',
  'versions shop/agent',
  'members',
  'members h3',
];

await loadLazyModules();
const api = await createSharedApi();

/** Makes a record of each of these kinds unreadable in turn, on one running mesh. */
export async function expectNoHarm(names: readonly string[]): Promise<void> {
  const faults: string[] = [];
  const witness = {
    log(_host: string, level: string, text: string) {
      if (level === 'error') faults.push(text);
    },
    defect: (_kind: string, detail: string) => void faults.push(detail),
    reboots: () => () => {},
  };
  await using world = await SimulatedWorld.start(LAYOUT, witness, api);
  const company = await setUpCompany(world);
  for (const [name = '', wanted] of names.map((each) => each.split(' '))) {
    const kind = recordKinds.find((each) => each.name === name);
    assert(kind !== undefined, `there is no kind ${name}`);
    const { key, harms = [], outages = [], others = [] } = (await tryKind(company, kind, wanted)) ?? {};
    const isOwnFailure = (text: string) => text === 'stays: warning deploy.failed other';
    const rest = MESH_WIDE.includes(name) ? others.filter((each) => !isOwnFailure(each)) : [...outages, ...others];
    faults.push(...[...harms, ...rest].map((fault) => `${key}: ${fault}`));
  }
  expect(faults).toEqual([]);
}
