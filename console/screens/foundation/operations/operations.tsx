import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { useOperations } from '../../../store/lists.ts';
import { route, setQuery } from '../../../store/router.ts';
import { en } from '../../../text/en.ts';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchChoice } from '../../../ui/search-field.tsx';
import { OperationTable } from './operation-table.tsx';

/** The filter offers the kinds that have a label. */
const labels = (Object.keys(en) as MessageKey[]).filter((key) => key.startsWith('kind.'));
const kindOf = (label: MessageKey) => label.slice('kind.'.length) as Operation['kind'];
const states = ['running', 'succeeded', 'failed', 'cancelled', 'superseded'] as const;

/** Only this many of the newest operations are listed. */
const SHOWN = 200;

/** Lists the running operations and those of the past week. */
export function OperationsScreen() {
  const state = route.value.query.get('state') ?? '';
  const kind = route.value.query.get('kind') ?? '';
  const result = useOperations({
    limit: SHOWN,
    state: states.find((one) => one === state),
    kind: labels.map(kindOf).find((one) => one === kind),
  });
  return (
    <>
      <SectionHead
        filters={
          <>
            <SearchChoice
              label={t('event.kind')}
              value={kind}
              all={t('filter.anyKind')}
              options={labels.map((label) => [kindOf(label), t(label)])}
              onChoice={(value) => setQuery({ kind: value })}
            />
            <SearchChoice
              label={t('column.state')}
              value={state}
              all={t('filter.anyState')}
              options={states.map((one) => [one, t(`operation.${one}`)])}
              onChoice={(value) => setQuery({ state: value })}
            />
          </>
        }
      />
      <ResourceView of={result}>
        {(operations) => (
          <Panel title={t('operation.many')} isFlush>
            {operations.length === 0 ? (
              <Empty title={t('operation.none')}>{t('operation.noneDescription')}</Empty>
            ) : (
              <OperationTable operations={operations} />
            )}
          </Panel>
        )}
      </ResourceView>
    </>
  );
}
