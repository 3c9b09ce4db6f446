import { expect, it } from 'vitest';
import { graphOf } from '../../../console/screens/workloads/topology/graph-of.ts';
import { arrange, type Box, pack } from '../../../console/screens/workloads/topology/layout.ts';
import { treeOf } from '../../../console/screens/workloads/topology/tree-of.ts';
import type { Rollout } from '../../../protocol/schemas/workloads/rollout.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';
import { addSampleStack } from '../../framework/synthetic-stacks.ts';

const mesh = new SyntheticMesh({ hosts: 4, containersPerHost: 1, apps: 1 });
addSampleStack(mesh);
const stored = mesh.app('shop', 'web')?.item ?? expect.unreachable();
const web = { ...stored, ...mesh.appHealth(stored) };

const overlaps = (a: Box, b: Box): boolean =>
  a.left < b.left + b.width && b.left < a.left + a.width && a.top < b.top + b.height && b.top < a.top + a.height;

it.each([
  { weight: undefined, isCanaryReady: true, percents: [25, 75] },
  { weight: 10, isCanaryReady: true, percents: [10, 90] },
  { weight: 10, isCanaryReady: false, percents: [0, 100] },
])('shows traffic shares of $percents for a canary with weight $weight', ({ weight, isCanaryReady, percents }) => {
  const rollout = { traffic: { weight } } as Rollout;
  const app = { ...web, deployments: web.deployments.map((one) => ({ ...one, version: 2, rollout })) };
  const containers = mesh.allContainers.map((one, index) =>
    index === 0 ? { ...one, version: 2, ready: isCanaryReady } : { ...one, ready: true },
  );
  const nodes = graphOf(treeOf([app], containers, ''), [], [], 800)[0]?.cards[0]?.nodes;
  expect(nodes?.flatMap((node) => (node.kind === 'version' ? node.percent : []))).toEqual(percents);
});

it("frames and connects the apps of a stack's source, and skips a dependency that is not shown", () => {
  const apps = [web, { ...web, name: 'db' }, { ...web, name: 'mail' }, { ...web, stack: 'pay', name: 'db' }];
  const stacks = mesh.allStacks.map((stack) => ({
    ...stack,
    apps: [...stack.apps, ...stack.apps.slice(0, 1).map((app) => ({ ...app, name: 'mail', isFromSource: false }))],
  }));
  const sets = graphOf(treeOf(apps, [], ''), [], stacks, 800);
  expect(sets.map(({ cards, frame }) => [cards.map(({ name }) => name), frame?.paths.length])).toEqual([
    [['shop/db', 'shop/web'], 1],
    [['pay/db'], undefined],
    [['shop/mail'], undefined],
  ]);
});

it.each([0, 360, 1_600])('packs graphs without overlaps into a view of %i px', (width) => {
  const sizes = Array.from({ length: 30 }, (_, index) => ({ width: 240 * (1 + (index % 3)), height: 400 - 7 * index }));
  const { boxes, ...extent } = pack(sizes, { width, height: 700 });
  for (const box of boxes) {
    expect(boxes.filter((other) => overlaps(box, other))).toEqual([box]);
    expect(box.left + box.width).toBeLessThan(extent.width);
    expect(box.top + box.height).toBeLessThan(extent.height);
  }
});

it('draws an app as one box, unless it has several clusters or versions, or a rollout', () => {
  const kindsOf = (app: typeof web, containers = mesh.allContainers) =>
    graphOf(treeOf([app], containers, ''), [], [], 800)[0]?.cards[0]?.nodes.map(({ kind }) => kind);
  const [deployment = expect.unreachable()] = web.deployments;
  const tree = ['app', 'cluster', 'version', 'containers'];
  expect(kindsOf(web)).toEqual(['app']);
  expect(kindsOf({ ...web, deployments: [{ ...deployment, rollout: {} as Rollout }] })).toEqual(tree);
  expect(kindsOf({ ...web, deployments: [deployment, { ...deployment, cluster: 'eu' }] })).toEqual([
    ...tree,
    'cluster',
    'version',
  ]);
  const mixed = mesh.allContainers.map((one, index) => (index === 0 ? { ...one, version: 99 } : one));
  expect(kindsOf({ ...web }, mixed)).toEqual([...tree, 'version', 'containers']);
});

it.each([0, 700, 1_600])('arranges connected and unconnected boxes without overlaps in %i px', (width) => {
  const sizes = Array.from({ length: 9 }, (_, index) => ({ width: 248, height: 80 + 30 * (index % 4) }));
  const { boxes, ...extent } = arrange(
    sizes,
    [
      [7, 2],
      [7, 4],
      [2, 4],
    ],
    width,
  );
  expect(boxes).toMatchObject(sizes);
  for (const box of boxes) {
    expect(boxes.filter((other) => overlaps(box, other))).toEqual([box]);
    expect(box.left + box.width).toBeLessThan(extent.width);
    expect(box.top + box.height).toBeLessThan(extent.height);
  }
});
