import { useCallback, useEffect, useLayoutEffect, useReducer, useRef, useState } from 'preact/hooks';
import type { AppName } from '../../../store/lists.ts';
import type { LogStream } from '../../../store/log-stream.ts';
import { language, t } from '../../../text/text.ts';
import { LogRowView } from './log-row.tsx';
import type { MergedApps } from './row-text.ts';
import { type TallRow, windowOf } from './window-of.ts';

/** Must match the row height in `style/logs.css`. */
const ROW_PX = 20;
/** A scroll position within this distance of the end counts as the end. */
const END_PX = 30;

interface LogListProps {
  readonly stream: LogStream;
  readonly hasTimes: boolean;
  readonly hasNames: boolean;
  readonly ofApp?: AppName | undefined;
  readonly merged?: MergedApps | undefined;
  readonly isFollowed: boolean;
  readonly onFollow: (isFollowed: boolean) => void;
}

/** A virtualized log list. It follows the end until the user scrolls up, and then counts the new lines. */
export function LogList({ stream, hasTimes, hasNames, ofApp, merged, isFollowed, onFollow }: LogListProps) {
  void stream.version.value;
  const { rows, evicted, total } = stream.buffer;
  const ref = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ scrollPx: 0, heightPx: 600 });
  const opened = useOpened();
  useTopOffset(ref);
  const seen = useRef({ total: 0, evicted: 0, scrollPx: 0 });

  const tall: TallRow[] = [...opened.px]
    .map(([seq, extraPx]) => ({ index: seq - evicted, extraPx }))
    .filter(({ index }) => index >= 0)
    .sort((a, b) => a.index - b.index);
  const { start, end, topPx, totalPx } = windowOf({ rows: rows.length, rowPx: ROW_PX, tall, ...view });

  // Before painting, scroll to the end, or keep the visible rows in place while old rows are evicted.
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    if (isFollowed) {
      element.scrollTop = element.scrollHeight;
      seen.current = { total, evicted, scrollPx: element.scrollTop };
    } else {
      const dropped = evicted - seen.current.evicted;
      if (dropped > 0) element.scrollTop -= dropped * ROW_PX;
      seen.current = { ...seen.current, evicted, scrollPx: element.scrollTop };
    }
  }, [total, evicted, totalPx, isFollowed, view.heightPx]);

  useEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const onScroll = (): void => {
      const { scrollTop, clientHeight, scrollHeight } = element;
      const isAtEnd = scrollTop + clientHeight >= scrollHeight - END_PX;
      // Appending rows never scrolls up, so scrolling up must be the user.
      if (scrollTop < seen.current.scrollPx - 1 && !isAtEnd) onFollow(false);
      else if (isAtEnd) onFollow(true);
      seen.current.scrollPx = scrollTop;
      setView({ scrollPx: scrollTop, heightPx: clientHeight });
    };
    const click = ({ target }: Event): void => {
      if (!(target instanceof Element) || target.closest('button') !== null || !getSelection()?.isCollapsed) return;
      const seq = target.closest<HTMLElement>('[data-seq]')?.dataset.seq;
      if (seq !== undefined) opened.toggle(Number(seq));
    };
    const observer = new ResizeObserver(onScroll);
    observer.observe(element);
    element.addEventListener('scroll', onScroll, { passive: true });
    element.addEventListener('click', click);
    return () => {
      observer.disconnect();
      element.removeEventListener('scroll', onScroll);
      element.removeEventListener('click', click);
    };
  }, [stream]);

  const fresh = total - seen.current.total;
  return (
    <div class="log-frame">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so it can be reached by keyboard */}
      <div ref={ref} class="log" role="log" aria-live="off" aria-label={t('logs.title')} tabIndex={0}>
        <div class="log-space" style={{ height: `${totalPx}px` }}>
          <div style={{ transform: `translateY(${topPx}px)` }}>
            {rows.slice(start, end).map((row) => (
              <LogRowView
                key={row.seq}
                row={row}
                hasTimes={hasTimes}
                hasNames={hasNames}
                ofApp={ofApp}
                merged={merged}
                isOpen={opened.px.has(row.seq)}
                onToggle={opened.toggle}
                onMeasure={opened.measure}
              />
            ))}
          </div>
        </div>
      </div>
      {!isFollowed && (
        <button type="button" class="primary log-more" onClick={() => onFollow(true)}>
          ↓ {fresh > 0 ? t('logs.newLines', { lines: fresh.toLocaleString(language.value) }) : t('logs.toEnd')}
        </button>
      )}
    </div>
  );
}

/** Sets `--above` to the element's offset from the top of the page, which changes as banners appear and titles wrap. */
function useTopOffset(ref: { readonly current: HTMLElement | null }): void {
  useLayoutEffect(() => {
    const measure = (): void => {
      const above = (ref.current?.getBoundingClientRect().top ?? 0) + window.scrollY;
      ref.current?.style.setProperty('--above', `${Math.round(above)}px`);
    };
    const observer = new ResizeObserver(measure);
    observer.observe(document.body);
    return () => observer.disconnect();
  }, []);
}

/** Tracks the expanded rows, and the height of their details in pixels by `seq`. */
function useOpened() {
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0);
  const px = useRef(new Map<number, number>()).current;
  const toggle = useCallback((seq: number) => {
    if (!px.delete(seq)) px.set(seq, 0);
    redraw();
  }, []);
  const measure = useCallback((seq: number, height: number) => {
    if (px.get(seq) === height || !px.has(seq)) return;
    px.set(seq, height);
    redraw();
  }, []);
  return { px, toggle, measure };
}
