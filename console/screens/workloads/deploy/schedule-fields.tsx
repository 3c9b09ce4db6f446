import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ScheduleField, TimeZoneField } from '../fields/schedule-field.tsx';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';
import { overlaps } from './schedule-draft.ts';

/** Edits the schedule, which makes a new app a cron job. */
export function ScheduleFields(props: FieldsProps) {
  const { schedule, timeZone } = props.form;
  const { bind, choice, hasError } = fieldsOf(props);
  return (
    <Collapsible
      title={t('cron.schedule')}
      summary={schedule.trim() === '' ? t('cron.none') : `${schedule} · ${timeZone || 'UTC'}`}
      hasError={hasError('schedule', 'timeZone', 'overlap')}
    >
      <div class="form-grid">
        <ScheduleField {...bind('schedule', 'cron.schedule')} isOptional />
        <TimeZoneField {...bind('timeZone', 'cron.timeZone')} />
        {choice('overlap', 'cron.overlap', 'cron.overlapHint', [
          { value: '', label: t('cron.overlap.default') },
          ...overlaps.map((value) => ({ value, label: t(`cron.overlap.${value}`) })),
        ])}
      </div>
    </Collapsible>
  );
}
