import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { problemOf } from '../../../api/problem.ts';
import { editText } from '../../../text/edit-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { isNewName, type ListedVariable, type VariableEdits, withValues } from '../deploys/source/variable-edits.ts';
import { EnvImport } from './env-import.tsx';
import { readEnv } from './read-env.ts';
import { AddedRow, ListedRow } from './variable-rows.tsx';
import '../../../style/changes.css';

interface VariablesTableProps {
  readonly listed?: readonly ListedVariable[];
  readonly edits: VariableEdits;
  /** Without it, the table is read-only. */
  readonly onChange?: ((edits: VariableEdits) => void) | undefined;
  /** Requests the stored values when the user asks to see one. They are kept only until all are hidden again. */
  readonly loadValues?: (() => Promise<ReadonlyMap<string, string | undefined>>) | undefined;
}

/** Adds, changes and removes variables, and takes a pasted `.env` file. It needs none of their stored values. */
export function VariablesTable({ listed = [], edits, onChange, loadValues }: VariablesTableProps) {
  const { changed, added, importText } = edits;
  const { shown, values, problem, show } = useReveal(loadValues);
  const [notice, setNotice] = useState('');
  const list = useRef<HTMLUListElement>(null);
  const [addCount, setAddCount] = useState(0);
  useLayoutEffect(() => {
    if (addCount > 0) list.current?.querySelector<HTMLElement>('li:last-child input')?.focus();
  }, [addCount]);
  // An edit stays visible after another user has removed its variable.
  const gone = [...changed.keys()].filter((name) => listed.every((each) => each.name !== name));
  const rows = [...listed, ...gone.map((name): ListedVariable => ({ name, isUnset: true }))].map((row) => ({
    ...row,
    value: row.value ?? values?.get(row.name),
  }));
  const known = new Map([
    ...rows.flatMap(({ name, value, isUnset }) =>
      changed.get(name) === null || (isUnset && !changed.has(name))
        ? []
        : [[name, changed.get(name) ?? value] as const],
    ),
    ...added.map(({ name, value }) => [name, value] as const),
  ]);
  const importFrom = (text: string): void => {
    const { values: read, duplicates, problems } = readEnv(text, known);
    const isRead = problems.length === 0 && read.size > 0;
    const twice = duplicates.length === 0 ? '' : editText('duplicates', { names: duplicates.join(', ') });
    setNotice(isRead ? `${editText('imported', { count: read.size })} ${twice}` : '');
    onChange?.(isRead ? { ...withValues(edits, rows, read), importText: undefined } : { ...edits, importText: text });
  };
  const add = (): void => {
    onChange?.({ ...edits, added: [...added, { name: '', value: '' }] });
    setAddCount(addCount + 1);
  };
  const canShow = (row: ListedVariable) =>
    row.value !== undefined || changed.has(row.name) || (loadValues && !row.isUnset);
  const showable = [...rows.filter(canShow), ...added].map(({ name }) => name);
  const revealOf = (name: string) => ({
    isShown: shown.includes(name),
    onToggle: () => show(shown.includes(name) ? shown.filter((each) => each !== name) : [...shown, name]),
  });
  return (
    <div class="column-tight whole">
      <div class="row">
        {onChange && (
          <>
            <button type="button" onClick={add}>
              <Icon name="plus" /> {editText('addVariable')}
            </button>
            <button type="button" onClick={() => onChange({ ...edits, importText: importText ?? '' })}>
              {editText('importEnv')}
            </button>
          </>
        )}
        <span class="grow muted small wrap" aria-live="polite">
          {notice}
        </span>
        {showable.length > 0 && (
          <button type="button" class="quiet" onClick={() => show(shown.length > 0 ? [] : showable)}>
            {editText(shown.length > 0 ? 'hideValues' : 'showValues')}
          </button>
        )}
      </div>
      {problem !== undefined && <ProblemBox problem={problem} />}
      {onChange && importText !== undefined && (
        <EnvImport
          text={importText}
          known={known}
          onText={(text) => onChange({ ...edits, importText: text })}
          onImport={importFrom}
        />
      )}
      {rows.length + added.length === 0 ? (
        <p class="muted small">{editText(onChange ? 'noVariablesYet' : 'noVariables')}</p>
      ) : (
        <ul ref={list} class="variables-table">
          {rows.map((row) => (
            <ListedRow
              key={row.name}
              row={row}
              edit={changed.get(row.name)}
              reveal={canShow(row) ? revealOf(row.name) : undefined}
              onEdit={onChange && ((value) => onChange(withValues(edits, rows, new Map([[row.name, value]]))))}
            />
          ))}
          {added.map((row, index) => (
            <AddedRow
              key={index}
              row={row}
              isValid={row.name + row.value === '' || isNewName(row.name, edits, rows)}
              reveal={revealOf(row.name)}
              onEdit={(next) =>
                onChange?.({ ...edits, added: next ? added.with(index, next) : added.toSpliced(index, 1) })
              }
              onPaste={importFrom}
            />
          ))}
        </ul>
      )}
    </div>
  );
}

function useReveal(loadValues: VariablesTableProps['loadValues']) {
  const [shown, setShown] = useState<readonly string[]>([]);
  const [values, setValues] = useState<ReadonlyMap<string, string | undefined>>();
  const [problem, setProblem] = useState<Problem>();
  const show = async (names: readonly string[]): Promise<void> => {
    setProblem(undefined);
    setValues(names.length === 0 ? undefined : (values ?? (await loadValues?.())));
    setShown(names);
  };
  return {
    shown,
    values,
    problem,
    show: (names: readonly string[]) => void show(names).catch((error: unknown) => setProblem(problemOf(error))),
  };
}
