import { useState } from 'preact/hooks';
import { FORK_LIMITS, type ForkLimit } from '../../../../../protocol/fork-limits.ts';
import { isName } from '../../../../../protocol/names.ts';
import type { ForkRequest } from '../../../../../protocol/schemas/data/fork.ts';
import { parseDuration } from '../../../../../protocol/units.ts';
import { call } from '../../../../api/client.ts';
import { lines } from '../../../../format/rules.ts';
import { linkTo } from '../../../../store/link.ts';
import { forkText } from '../../../../text/fork-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { t } from '../../../../text/text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../../ui/dialog.tsx';
import { TextField } from '../../../../ui/text-field.tsx';
import { SecretNames } from '../../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../../workloads/fields/quantity-field.tsx';
import type { Review } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';
import { LimitFields } from './limit-fields.tsx';

interface Draft {
  readonly name: string;
  readonly secrets: string;
  readonly ttl: string;
  readonly emptyVolumes: boolean;
  readonly limits: readonly ForkLimit[];
}

const EMPTY: Draft = { name: '', secrets: '', ttl: '', emptyVolumes: false, limits: FORK_LIMITS };

async function reviewFork(stack: string, { name, secrets, ttl, emptyVolumes, limits }: Draft): Promise<Review> {
  const body: ForkRequest = {
    name,
    emptyVolumes,
    secrets: lines(secrets),
    lift: FORK_LIMITS.filter((limit) => !limits.includes(limit)),
    ttlMs: parseDuration(ttl) ?? 0,
  };
  return {
    plan: await call('planStackFork', { params: { stack }, body }),
    deploy: async () => linkTo(['operations', (await call('forkStack', { params: { stack }, body })).id]),
  };
}

/** Asks for the name and the limits of a fork, and then shows its plan. */
export function ForkDialog({ source, initial = EMPTY }: { readonly source: string; readonly initial?: Draft }) {
  const [draft, setDraft] = useState(initial);
  const { name, secrets, ttl, emptyVolumes, limits } = draft;
  const set = (change: Partial<Draft>) => setDraft((before) => ({ ...before, ...change }));
  const isTtlValid = ttl === '' || parseDuration(ttl) !== undefined;
  const review = async () =>
    openDialog(() => (
      <ReviewDialog
        title={forkText('reviewTitle', { source, name })}
        action={forkText('fork')}
        load={() => reviewFork(source, draft)}
      >
        <div>
          <button type="button" onClick={() => openDialog(() => <ForkDialog source={source} initial={draft} />)}>
            {sourceText('back')}
          </button>
        </div>
      </ReviewDialog>
    ));
  return (
    <ActionDialog
      title={forkText('title', { source })}
      action={stackText('plan')}
      canSubmit={isName(name) && isTtlValid}
      onSubmit={review}
    >
      <p>{forkText('description')}</p>
      <div class="form-grid">
        <TextField
          label={forkText('name')}
          error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
          value={name}
          onText={(text) => set({ name: text })}
        />
        <QuantityField
          unit="duration"
          suffix="d"
          label={stackText('ttl')}
          hint={forkText('ttlHint')}
          error={isTtlValid ? undefined : t('form.invalid')}
          value={ttl}
          onText={(text) => set({ ttl: text })}
        />
      </div>
      <SecretNames
        stack={source}
        label={forkText('secrets')}
        hint={forkText('secretsHint')}
        value={secrets}
        onText={(text) => set({ secrets: text })}
      />
      <CheckField
        label={forkText('emptyVolumes')}
        isChecked={emptyVolumes}
        onCheck={(isChecked) => set({ emptyVolumes: isChecked })}
      />
      <LimitFields limits={limits} onChange={(chosen) => set({ limits: chosen })} />
    </ActionDialog>
  );
}
