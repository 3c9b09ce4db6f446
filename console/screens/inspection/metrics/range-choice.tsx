import { parseDuration } from '../../../../protocol/units.ts';
import { nowMs } from '../../../store/clock.ts';
import { route, setQuery } from '../../../store/router.ts';
import { chartText } from '../../../text/chart-text.ts';
import { language } from '../../../text/text.ts';

const presets = ['1h', '6h', '24h', '7d', '30d'];

/** A time range: one of the presets, which end now, or any start and end. */
export interface Range {
  readonly preset: string | undefined;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly query: { readonly since: string; readonly until?: string };
  /** Longer ranges have coarser points, so they are polled less often. */
  readonly pollMs: number;
}

/** Returns the time range that the URL selects. */
export function chosenRange(): Range {
  const { query } = route.value;
  const [since = '', until = ''] = query.get('range')?.split('/') ?? [];
  const [sinceMs, untilMs] = [Date.parse(since), Date.parse(until)];
  if (sinceMs > 0 && untilMs > 0)
    return { preset: undefined, sinceMs, untilMs, query: { since, until }, pollMs: 60_000 };
  const preset = presets.find((one) => one === query.get('range')) ?? '1h';
  const [endMs, pollMs] = [nowMs.peek(), { '1h': 10_000, '6h': 30_000 }[preset] ?? 60_000];
  return { preset, sinceMs: endMs - (parseDuration(preset) ?? 0), untilMs: endMs, query: { since: preset }, pollMs };
}

export const chooseRange = (sinceMs: number, untilMs: number): void =>
  setQuery({ range: `${new Date(sinceMs).toISOString()}/${new Date(untilMs).toISOString()}` });

export const formatTime = (atMs: number): string => new Date(atMs).toLocaleString(language.peek());

function TimeInput({ label, atMs, onTime }: { label: string; atMs: number; onTime: (atMs: number) => void }) {
  const local = new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  return (
    <label class="row small">
      {label}
      <input
        key={local}
        type="datetime-local"
        defaultValue={local}
        onKeyDown={({ key, currentTarget }) => key === 'Enter' && currentTarget.blur()}
        onBlur={({ currentTarget: { value } }) => value !== local && Date.parse(value) > 0 && onTime(Date.parse(value))}
      />
    </label>
  );
}

export function RangeChoice({ range: { preset, sinceMs, untilMs } }: { readonly range: Range }) {
  return (
    <div class="row range-choice">
      <div class="segments">
        {presets.map((one) => (
          <button key={one} type="button" aria-pressed={one === preset} onClick={() => setQuery({ range: one })}>
            {one}
          </button>
        ))}
      </div>
      <TimeInput label={chartText('since')} atMs={sinceMs} onTime={(atMs) => chooseRange(atMs, untilMs)} />
      <TimeInput label={chartText('until')} atMs={untilMs} onTime={(atMs) => chooseRange(sinceMs, atMs)} />
      <span class="muted small">{chartText('drag')}</span>
    </div>
  );
}

interface LimitationsProps {
  readonly availableFromMs?: number | undefined;
  readonly missing?: readonly string[];
  readonly partial?: readonly string[];
}

/** Says what a history lacks. */
export const Limitations = ({ availableFromMs, missing = [], partial = [] }: LimitationsProps) => (
  <>
    {availableFromMs !== undefined && (
      <p class="note">{`${chartText('availableFrom')} ${formatTime(availableFromMs)}`}</p>
    )}
    {missing.length > 0 && <p class="note">{`${chartText('missing')} ${missing.join(', ')}`}</p>}
    {partial.length > 0 && <p class="note">{`${chartText('partial')} ${partial.join(', ')}`}</p>}
  </>
);
