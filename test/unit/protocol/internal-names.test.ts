import { expect, it } from 'vitest';
import type { OperationId } from '../../../protocol/ids.ts';
import { english } from '../../../protocol/messages/english.ts';
import { deployBehind } from '../../../protocol/stacks/deploy-history.ts';
import { withoutInternalNames } from '../../../protocol/stacks/internal-names.ts';

it.each([
  ['delete shop/web-release-command', 'delete shop/web (release command)'],
  ['shop-drill-0a1b2c3d/web exited', 'web exited'],
  ['shop-table-0a1b2c3d-db-0 exited', 'db-0 exited'],
  ['shoal stack rm shop-drill-0a1b2c3d --volumes', 'shoal stack rm (temporary copy) --volumes'],
  ['network shop-drill-0a1b2c3d--default', 'network default'],
  ['use --skip-release-command', 'use --skip-release-command'],
])('rewrites %s', (text, expected) => expect(withoutInternalNames(text)).toBe(expected));

const at = (minute: number) => new Date(minute * 60_000).toISOString();
const deploy = (number: number, version?: number) => ({
  number,
  state: 'succeeded' as const,
  operationId: `op_${number}` as OperationId,
  createdAt: at(number * 10),
  finishedAt: at(number * 10 + 2),
  apps: version === undefined ? [] : [{ name: 'web', change: 'update' as const, version }],
});

it.each([
  ['that made it', [deploy(1, 1), deploy(2), deploy(3, 2)], 2, 31, { number: 3 }],
  ['that a user has changed', [deploy(1, 1), deploy(2)], 2, 25, { number: 2, isChanged: true }],
  ['that has kept it, once its own is forgotten', [deploy(30), deploy(31)], 1, 11, { number: 30 }],
])('names a version after the deploy %s', (_case, deploys, number, minute, expected) =>
  expect(deployBehind(deploys, 'web', { number, createdAt: at(minute) })).toEqual(expected),
);

it("writes a version as v3 only through versionName, and in the dry run of one app's deploy", () => {
  const codes = Object.entries(english).flatMap(([code, text]) => (/\bv\{/.test(text) ? code : []));
  expect(codes.toSorted()).toEqual(['apps.plan-roll-back', 'apps.version', 'integrity.event-renumbered']);
});
