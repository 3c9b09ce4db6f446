import { useEffect, useState } from 'preact/hooks';
import { setQuery } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { type LogFilters, sinceChoices, tailChoices } from './log-filters.ts';

/** The debounce delay of the text filter. */
const TYPING_MS = 350;

interface LogFilterBarProps {
  readonly filters: LogFilters;
  readonly replicas: readonly number[] | undefined;
  readonly hasTimes: boolean;
  readonly onDownload: () => Promise<void>;
}

/** The log filters. They are stored in the URL, so that the view can be shared. */
export function LogFilterBar({ filters, replicas, hasTimes, onDownload }: LogFilterBarProps) {
  const [isBusy, setBusy] = useState(false);
  return (
    <div class="log-choices row">
      <Filter text={filters.q} />
      {replicas !== undefined && replicas.length > 1 && (
        <Choice
          name="replica"
          label={t('column.replica')}
          value={filters.replica}
          options={[
            ['', t('logs.allReplicas')],
            ...replicas.map((replica) => [String(replica), `#${replica}`] as const),
          ]}
        />
      )}
      <TimeRange filters={filters} />
      <Choice
        name="tail"
        label={t('logs.tail')}
        value={filters.tail}
        options={tailChoices.map((lines) => [lines, t('logs.tailLines', { lines })])}
      />
      <Choice
        name="stream"
        label={t('logs.stream')}
        value={filters.stream}
        options={[
          ['', t('logs.bothStreams')],
          ['stdout', 'stdout'],
          ['stderr', 'stderr'],
        ]}
      />
      <label class="row check">
        <input
          type="checkbox"
          checked={hasTimes}
          onChange={({ currentTarget }) => setQuery({ times: currentTarget.checked ? '' : 'no' })}
        />
        {t('logs.times')}
      </label>
      {replicas !== undefined && (filters.since === '' || filters.previous === 'true') && (
        <label class="row check" title={t('logs.previousDescription')}>
          <input
            type="checkbox"
            checked={filters.previous === 'true'}
            onChange={({ currentTarget }) => setQuery({ previous: currentTarget.checked ? 'true' : '' })}
          />
          {t('logs.previous')}
        </label>
      )}
      <button
        type="button"
        disabled={isBusy}
        onClick={() => {
          setBusy(true);
          void onDownload().finally(() => setBusy(false));
        }}
      >
        {isBusy ? t('state.working') : t('logs.download')}
      </button>
    </div>
  );
}

/** Selects how far back a log goes, or the two times between which it lies. */
export const TimeRange = ({ filters }: { readonly filters: LogFilters }) => (
  <>
    <Choice
      name="since"
      label={t('time.from')}
      value={filters.since}
      options={sinceChoices.map((since) => [
        since,
        since === '' ? t('time.any') : since === 'custom' ? t('logs.sinceCustom') : t('time.last', { since }),
      ])}
    />
    {filters.since === 'custom' &&
      (['from', 'to'] as const).map((name) => (
        <input
          key={name}
          type="datetime-local"
          step="1"
          aria-label={t(`logs.${name}`)}
          title={t(`logs.${name}`)}
          value={filters[name]}
          onChange={({ currentTarget }) => setQuery({ [name]: currentTarget.value })}
        />
      ))}
  </>
);

interface ChoiceProps {
  readonly name: string;
  readonly label: string;
  readonly value: string;
  readonly options: readonly (readonly [string, string])[];
}

/** Selects the value of one parameter of the URL. */
export const Choice = ({ name, label, value, options }: ChoiceProps) => (
  <select
    aria-label={label}
    title={label}
    value={value}
    onChange={({ currentTarget }) => setQuery({ [name]: currentTarget.value })}
  >
    {options.map(([option, text]) => (
      <option key={option} value={option}>
        {text}
      </option>
    ))}
  </select>
);

function Filter({ text }: { readonly text: string }) {
  const [typed, setTyped] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => typed !== text && setQuery({ q: typed }), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <input
      class="grow"
      type="search"
      maxLength={256}
      placeholder={t('logs.filter')}
      aria-label={t('logs.filter')}
      value={typed}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
    />
  );
}
