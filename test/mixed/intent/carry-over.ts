import type { ApiBody } from '../../../protocol/api-client.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { VALUE_MARK } from '../test-app.ts';
import { type Copy, carryOver } from './carry-over-table.ts';
import { type Facts, type Inventory, keysOf } from './inventory.ts';
import type { Period, SentRequest } from './period.ts';

/** The kinds of records that a stack has. */
export type Kinds = ReadonlySet<string>;
const NONE: Kinds = new Set();
/** A record of these kinds stays when its settings return to their defaults, and then has nothing to copy. */
const SETTINGS: Readonly<Record<string, string>> = {
  backupschedules: 'backup-schedule *',
  previews: 'git previews',
  updatepolicies: 'updates *',
};

/** Returns the kinds of each stack's records, by the stack's first name. It is empty where the world cannot read the catalog. */
export function kindsByStack({ world }: Run, host: string, facts?: Facts): Map<string, Kinds> {
  const kinds = new Map<string, Set<string>>();
  for (const key of world.catalogKeys(host)) {
    const [kind = '', name = ''] = key.split('/');
    const setting = SETTINGS[kind] && `${firstNameOf(name)} ${SETTINGS[kind]}`;
    const isEmpty = facts && setting && keysOf(facts, setting).every((each) => facts.get(each) === 'false');
    if (kind in carryOver && !isEmpty)
      kinds.set(firstNameOf(name), (kinds.get(firstNameOf(name)) ?? new Set()).add(kind));
  }
  return kinds;
}

/**
 * Checks the cells of the table for a new stack.
 *
 * @param earlier what its name had before, such as the backups of a stack that was purged
 */
export function checkCells({ journal }: Run, copy: Copy, original = NONE, created = NONE, earlier = NONE): void {
  for (const kind of original) {
    const { is, because } = carryOver[kind]?.[copy] ?? {};
    if (is === 'own' || earlier.has(kind)) continue;
    journal.count(`${copy} checked for ${kind}`);
    if (created.has(kind) !== (is === 'copied'))
      journal.fail(
        'copies follow their table',
        `${copy} ${is === 'copied' ? 'lacks' : 'has'} ${kind}`,
        `They must be ${is}. ${because}`,
      );
  }
}

/** Checks the table whenever a backup, fork, preview or promotion creates a stack. */
export class CarryOverWatch {
  readonly #run: Run;
  /** What a stack had when a backup was taken, by the ID of the backup. */
  readonly #backups = new Map<string, Kinds>();

  constructor(run: Run) {
    this.#run = run;
  }

  look(before: Inventory, after: Inventory): void {
    for (const { id, stack = '', only, cause, state } of after.backups) {
      if (before.facts.has(`mesh backup ${id}`) || only || cause === 'upload' || state === 'partial') continue;
      this.#backups.set(id, (before.kinds.get(stack) ?? NONE).intersection(after.kinds.get(stack) ?? NONE));
    }
    for (const [name, { preview }] of after.stacks)
      if (preview && !before.stacks.has(name))
        checkCells(this.#run, 'preview', after.kinds.get(firstNameOf(preview.parent)), after.kinds.get(name));
  }

  /** @param only the only request of the period, which has succeeded */
  check({ subject: stack, before, after }: Period, { route, request, plan }: SentRequest): void {
    if (before.facts.has(stack)) return;
    const { stack: named = '' } = (request.params ?? {}) as { stack?: string };
    const {
      as,
      promote,
      backup = plan?.backup,
      only,
      isDataOnly,
    } = (request.body ?? {}) as ApiBody<'restoreStack'> & ApiBody<'deployStack'>;
    const compare = (copy: Copy, original: Kinds | undefined) =>
      checkCells(this.#run, copy, original, after.kinds.get(stack), before.kinds.get(stack));
    const unchanged = (name: string) => before.kinds.get(name)?.intersection(after.kinds.get(name) ?? NONE);
    if (promote !== undefined) compare('promotion', unchanged(promote.from));
    if (route !== 'restoreStack' || only || isDataOnly) return;
    const saved = this.#backups.get(backup ?? '');
    if (as === undefined && named === stack) compare('backup', saved);
    if (as !== stack) return;
    compare('fork', backup === undefined ? unchanged(named) : saved);
    // The name of the variable has the word TOKEN.
    for (const key of keysOf(after.facts, `${stack} app * runs password`))
      if (after.facts.get(key)?.includes(VALUE_MARK))
        this.#run.journal.fail('copies follow their table', 'fork has a secret variable', key);
  }
}
