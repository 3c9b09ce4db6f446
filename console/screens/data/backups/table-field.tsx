import type { ApiRequest } from '../../../../protocol/api-client.ts';
import { useOnce } from '../../../store/resource.ts';
import { backupText as text } from '../../../text/backup-text.ts';
import { t } from '../../../text/text.ts';
import { PickField } from '../../../ui/pick-field.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';

interface Props {
  readonly request: ApiRequest<'listRestorableTables'>;
  readonly value: string;
  readonly onValue: (table: string) => void;
}

/** Picks the table to restore. One that was created and dropped between two backups is in no list, and is typed. */
export function TableField({ request, ...field }: Props) {
  const { value, problem } = useOnce('listRestorableTables', request);
  if (value === undefined && problem === undefined) return <p class="muted">{t('state.loading')}</p>;
  const choices = (value?.items ?? []).map(({ name, isMissing }) => ({
    value: name,
    label: isMissing ? text('tableMissing', { name }) : name,
  }));
  return (
    <>
      {problem && <ProblemBox problem={problem} />}
      <PickField
        label={text('table')}
        placeholder={text('chooseTable')}
        choices={choices}
        other={{ choice: text('otherTable'), label: text('tableName'), hint: text('tableHint') }}
        {...field}
      />
    </>
  );
}
