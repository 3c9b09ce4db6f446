import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { linkTo } from '../../store/link.ts';
import { goTo } from '../../store/router.ts';
import { t } from '../../text/text.ts';
import { closeDialog, openDialog } from '../../ui/dialog.tsx';
import { ProblemBox } from '../../ui/problem-box.tsx';
import { findTargets, type Question, type Result, type Target } from './find-targets.ts';
import { useTargets } from './use-targets.ts';

/** Opens the global search. It is part of the first load, so that keystrokes are not lost while it downloads. */
export const showSearch = (): void => openDialog(SearchDialog);

const operationTargets = (id: string): readonly Target[] =>
  /^op_\w{26}$/.test(id) ? [{ name: id, kind: t('nav.operations'), href: linkTo(['operations', id]) }] : [];

/** How long a page may take to load its buttons. */
const CONTROL_WAIT_MS = 5_000;

/** Scrolls to the first button with this text and focuses it, once the page shows it. Any input of the user ends the wait. */
function focusControl(text: string): void {
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(CONTROL_WAIT_MS)]);
  const attempt = (): void => {
    if (signal.aborted) return;
    const buttons = document.querySelectorAll<HTMLElement>('main button');
    const button = [...buttons].find(({ textContent }) => textContent?.trim() === text);
    // This has no effect until the search dialog has closed.
    button?.focus();
    if (button === document.activeElement) ended.abort();
    else requestAnimationFrame(attempt);
  };
  requestAnimationFrame(() => {
    for (const type of ['keydown', 'pointerdown', 'wheel']) addEventListener(type, () => ended.abort(), { signal });
    attempt();
  });
}

const hrefOf = (result: Result): string => ('href' in result ? result.href : location.hash);

function SearchDialog() {
  const [query, setQuery] = useState('');
  const [position, setPosition] = useState(0);
  /** The action whose subject the user is choosing, and the query that found it. */
  const [asked, setAsked] = useState<{ readonly question: Question; readonly query: string }>();
  const { targets, actionsFor, isLoading, problem } = useTargets();
  const found = asked
    ? findTargets(asked.question.choices, query)
    : [...operationTargets(query.trim()), ...findTargets(targets, query, actionsFor(query))];
  const selected = Math.min(position, found.length - 1);
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    list.current?.children[selected]?.scrollIntoView({ block: 'nearest' });
  }, [selected, query]);
  const input = useRef<HTMLInputElement>(null);
  const search = (text: string): void => {
    setQuery(text);
    setPosition(0);
    input.current?.focus();
  };
  const choose = (result: Result): void => {
    if ('choices' in result) {
      setAsked({ question: result, query });
      search('');
      return;
    }
    closeDialog();
    goTo(result.href);
    if (result.control !== undefined) focusControl(result.control);
  };
  const goBack = (): void => {
    setAsked(undefined);
    search(asked?.query ?? '');
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const target = found[selected];
    // An input method, such as one for Chinese, uses the same keys to choose a word.
    if (event.isComposing || target === undefined) return;
    if (event.key === 'ArrowDown') setPosition((selected + 1) % found.length);
    else if (event.key === 'ArrowUp') setPosition((selected + found.length - 1) % found.length);
    else if (event.key === 'Enter') choose(target);
    else if (event.key === 'Backspace' && asked && query === '') goBack();
    else return;
    event.preventDefault();
  };
  const onClick = (event: MouseEvent, result: Result): void => {
    // The browser opens a link in another tab.
    if ('href' in result && (event.ctrlKey || event.metaKey || event.shiftKey)) return;
    event.preventDefault();
    choose(result);
  };
  return (
    <div class="global-search">
      <h2 id="dialog-title" class={asked ? undefined : 'visually-hidden'}>
        {asked?.question.name ?? t('search.title')}
      </h2>
      <div class="row">
        <input
          ref={input}
          role="combobox"
          aria-labelledby="dialog-title"
          aria-controls="search-results"
          aria-expanded={found.length > 0}
          aria-activedescendant={found.length > 0 ? `search-result-${selected}` : undefined}
          autocomplete="off"
          placeholder={t(asked ? 'search.choose' : 'search.hint')}
          maxLength={256}
          value={query}
          onKeyDown={onKeyDown}
          onInput={({ currentTarget }) => search(currentTarget.value)}
        />
        {asked && (
          <button type="button" class="quiet" onClick={goBack}>
            {t('search.back')}
          </button>
        )}
        <button type="button" class="quiet" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </div>
      <div ref={list} id="search-results" role="listbox" aria-labelledby="dialog-title" hidden={found.length === 0}>
        {found.map((result, index) => (
          <a
            key={`${hrefOf(result)} ${result.name}`}
            id={`search-result-${index}`}
            role="option"
            aria-selected={index === selected}
            tabIndex={-1}
            href={hrefOf(result)}
            onClick={(event) => onClick(event, result)}
          >
            <span class="wrap">{'choices' in result ? `${result.name}…` : result.name}</span>{' '}
            <span class="small nowrap">{result.kind}</span>
          </a>
        ))}
      </div>
      {found.length === 0 && (
        <p class="empty" role="status">
          {t(isLoading ? 'state.loading' : 'filter.noResults')}
        </p>
      )}
      {problem !== undefined && <ProblemBox problem={problem} />}
    </div>
  );
}
