import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { linkTo } from '../../store/link.ts';
import { goTo } from '../../store/router.ts';
import { t } from '../../text/text.ts';
import { closeDialog, openDialog } from '../../ui/dialog.tsx';
import { ProblemBox } from '../../ui/problem-box.tsx';
import { findTargets, type Target } from './find-targets.ts';
import { useTargets } from './use-targets.ts';

/** Opens the global search. It is part of the first load, so that keystrokes are not lost while it downloads. */
export const showSearch = (): void => openDialog(SearchDialog);

const operationTargets = (id: string): readonly Target[] =>
  /^op_\w{26}$/.test(id) ? [{ name: id, kind: t('nav.operations'), href: linkTo(['operations', id]) }] : [];

function SearchDialog() {
  const [query, setQuery] = useState('');
  const [position, setPosition] = useState(0);
  const { targets, isLoading, problem } = useTargets();
  const found = [...operationTargets(query.trim()), ...findTargets(targets, query)];
  const selected = Math.min(position, found.length - 1);
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    list.current?.children[selected]?.scrollIntoView({ block: 'nearest' });
  }, [selected, query]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const target = found[selected];
    // An input method, such as one for Chinese, uses the same keys to choose a word.
    if (event.isComposing || target === undefined) return;
    if (event.key === 'ArrowDown') setPosition((selected + 1) % found.length);
    else if (event.key === 'ArrowUp') setPosition((selected + found.length - 1) % found.length);
    else if (event.key === 'Enter') {
      closeDialog();
      goTo(target.href);
    } else return;
    event.preventDefault();
  };
  return (
    <div class="global-search">
      <h2 id="dialog-title" class="visually-hidden">
        {t('search.title')}
      </h2>
      <div class="row">
        <input
          role="combobox"
          aria-labelledby="dialog-title"
          aria-controls="search-results"
          aria-expanded={found.length > 0}
          aria-activedescendant={found.length > 0 ? `search-result-${selected}` : undefined}
          autocomplete="off"
          placeholder={t('search.hint')}
          maxLength={256}
          value={query}
          onKeyDown={onKeyDown}
          onInput={({ currentTarget }) => {
            setQuery(currentTarget.value);
            setPosition(0);
          }}
        />
        <button type="button" class="quiet" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </div>
      <div ref={list} id="search-results" role="listbox" aria-labelledby="dialog-title" hidden={found.length === 0}>
        {found.map(({ name, kind, href }, index) => (
          <a
            key={`${href} ${name}`}
            id={`search-result-${index}`}
            role="option"
            aria-selected={index === selected}
            tabIndex={-1}
            href={href}
            onClick={closeDialog}
          >
            <span class="wrap">{name}</span> <span class="small nowrap">{kind}</span>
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
