import { useState } from 'preact/hooks';
import { choosePostgres, postgresOfferOf } from '../../../../protocol/data/add-postgres.ts';
import { call } from '../../../api/client.ts';
import { can } from '../../../store/permissions.ts';
import { newText } from '../../../text/new-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { useLinks } from '../../data/databases/display.tsx';
import { linkOnceRunning } from '../../data/databases/link-when-ready.ts';
import type { Review } from './review.ts';
import { type DraftProps, isFromGit } from './stack-draft.ts';

/** Lists the variables that the files of a plan use, and that have no value. */
const unsetVariablesOf = (review: Review | undefined): string[] =>
  review?.git?.missingVariables ?? review?.plan.unsetVariables ?? [];

/** Offers "Add PostgreSQL" in the form of a stack. `prepare` is present while the user wants a database that is not linked yet. */
export function usePostgresOffer({ draft, onChange }: DraftProps) {
  const { name: stack, wantsPostgres = false, stored } = draft;
  // The list of links can be behind.
  const [added, setAdded] = useState<{ readonly stack: string; readonly env: string }>();
  const links = [...(useLinks().value ?? []), ...(added ? [added] : [])];
  const linkedVariables = links.flatMap((link) => (link.stack === stack ? link.env : []));
  const offerOf = (review: Review | undefined) =>
    postgresOfferOf({
      isFirst: !stored.hasWorked && isFromGit(draft),
      linkedVariables,
      unsetVariables: unsetVariablesOf(review),
      crashVariable: stored.crashVariable,
      notices: review?.plan.notices ?? [],
      images: review?.plan.apps.map(({ image }) => image) ?? [],
    });
  const isAdded = added?.stack === stack;

  /** Creates and links the database. Returns whether the plan is outdated by that. */
  async function prepare(review: Review): Promise<boolean> {
    const { env, isMissing, isBlocked } = offerOf(review);
    if (isBlocked || linkedVariables.includes(env)) return false;
    const apps = review.plan.apps.map((app) => app.name);
    const { name, isNew } = choosePostgres((await call('listDatabases', { query: { stack } })).items, apps);
    if (isNew) await call('createDatabase', { params: { stack }, body: { name, engine: 'postgres' } });
    // The deploy replaces the apps that refer to the variable. Those that already run and only read it need a restart.
    const restart = !isMissing && stored.source?.deploy !== undefined;
    await linkOnceRunning({ stack, name }, { stack, env, restart, replace: isMissing });
    setAdded({ stack, env });
    return true;
  }

  function fieldOf(review: Review | undefined) {
    if (isAdded) return <p class="note">{newText('postgresAdded', { env: added.env })}</p>;
    const { env, isOffered } = offerOf(review);
    if (!can('database.create') || !(isOffered || wantsPostgres)) return null;
    return (
      <div class="column-tight">
        <CheckField
          label={newText('addPostgres')}
          isChecked={wantsPostgres}
          onCheck={(isChecked) => onChange({ wantsPostgres: isChecked })}
        />
        <p class="muted small">{newText('addPostgresHint', { env })}</p>
      </div>
    );
  }

  return {
    fieldOf,
    prepare: wantsPostgres && !isAdded ? prepare : undefined,
    /** Lists the variables of a plan that the user must still give. */
    missingOf: (review: Review | undefined) =>
      unsetVariablesOf(review).filter((name) => !wantsPostgres || name !== offerOf(review).env),
  };
}
