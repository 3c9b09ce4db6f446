/** @module-tag long */
import { it } from 'vitest';
import { recordKinds } from '../../../../../agent/daemon/modules.ts';
import { CRITICAL, expectNoHarm, MESH_WIDE } from './expect-no-harm.ts';

/** Each kind takes over an hour on the hosts' clocks. After two days, scheduled work would change the inventory. */
const KINDS_PER_MESH = 25;
/** The key of an active feature says all of it, and an agent that lacks the feature must not start. */
const LEFT_OUT = ['features/active'];

const others = recordKinds
  .map(({ name }) => name)
  .filter((name) => ![CRITICAL, MESH_WIDE, LEFT_OUT].flat().includes(name))
  .concat('hosts h3', 'apps shop/agent');
const groups = Object.values(Object.groupBy(others, (_, index) => Math.floor(index / KINDS_PER_MESH))).map(
  (names = []) => names,
);

it.each([...groups, ...MESH_WIDE.map((name) => [name])].map((names) => ({ first: names[0], names })))(
  'an unreadable record does no harm: the kinds from $first on',
  { timeout: 600_000 },
  ({ names }) => expectNoHarm(names),
);
