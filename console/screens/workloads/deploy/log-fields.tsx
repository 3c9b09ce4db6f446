import { DEV_LOG } from '../../../../protocol/inspection/log-sources.ts';
import { lines } from '../../../format/rules.ts';
import { logText } from '../../../text/log-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ListField } from '../fields/rows.tsx';
import { errorAt, type FieldsProps } from './form-fields.tsx';

/** Edits the log files to collect, and whether the container has `/dev/log`. */
export function LogFields({ form: { logFiles, devLog }, errors, unparsed, onChange }: FieldsProps) {
  const error = unparsed.has('logFiles') ? t('form.invalid') : errorAt(errors, '/spec/logFiles', '/spec/devLog');
  return (
    <Collapsible
      title={logText('sources')}
      summary={[...lines(logFiles), ...(devLog ? [DEV_LOG] : [])].join(' · ') || logText('onlyOutput')}
      hasError={error !== undefined}
    >
      <div class="column">
        <ListField
          label={logText('files')}
          hint={logText('filesHint')}
          error={error}
          value={logFiles}
          placeholder="/var/log/app/error.log"
          onText={(text) => onChange({ logFiles: text })}
        />
        <CheckField
          label={logText('devLog')}
          isChecked={devLog === 'on'}
          onCheck={(isOn) => onChange({ devLog: isOn ? 'on' : '' })}
        />
      </div>
    </Collapsible>
  );
}
