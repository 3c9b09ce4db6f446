import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import type { StackNotice } from '../../../../../protocol/schemas/stacks/stack-document.ts';
import type { ComposeSource, StackExport } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import { call } from '../../../../api/client.ts';
import { problemOf } from '../../../../api/problem.ts';
import { linkTo } from '../../../../store/link.ts';
import { can } from '../../../../store/permissions.ts';
import { route, setQuery } from '../../../../store/router.ts';
import { editText } from '../../../../text/edit-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { CodeEditor, languageOf, marksOf } from '../../../../ui/code-editor.tsx';
import { openDialog } from '../../../../ui/dialog.tsx';
import { Empty, Panel } from '../../../../ui/panel.tsx';
import { ProblemBox } from '../../../../ui/problem-box.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { ChangeMark } from '../../changes/change-mark.tsx';
import { StackPlanView } from '../stack-plan-view.tsx';
import { AddFileDialog } from './add-file-dialog.tsx';
import { composeFilesOf, requestOf, textsOf, withFile } from './stack-edits.ts';
import { useSource, useStackEdits } from './use-stack-edits.ts';
import '../../../../style/changes.css';
import { saveFile } from '../../../../api/files.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';

/** The pause in typing after which the agent checks the files. */
const PAUSE_MS = 700;

/** Edits the stored files of a stack. Those of a repository are read-only. */
export function FilesPanel({ stack }: { readonly stack: Stack }) {
  return <ResourceView of={useSource(stack.name)}>{(source) => <Files stack={stack} source={source} />}</ResourceView>;
}

function Files({ stack: { name, git, preview }, source }: { readonly stack: Stack; readonly source: StackExport }) {
  const { edits, setEdits } = useStackEdits(name, source);
  const canEdit = can('stack.deploy') && git === undefined && preview === undefined;
  const stored = useMemo(() => textsOf(source), [source]);
  const composeFiles = composeFilesOf(source);
  const paths = [
    ...new Set([...composeFiles.filter((each) => stored.has(each)), ...stored.keys(), ...edits.files.keys()]),
  ];
  const path = paths.find((each) => each === route.value.query.get('file')) ?? paths[0] ?? '';
  const text = edits.files.has(path) ? edits.files.get(path) : stored.get(path);
  const { notices, problem } = useNotices(name, edits.files.size > 0 ? requestOf(edits, source) : undefined);
  const others = notices.filter(({ at }) => at?.file !== path || at.line === 0 || typeof text !== 'string');
  const setText = (next: string | null | undefined): void => setEdits(withFile(edits, source, path, next));
  const add = (added: string, content: string, isMerged: boolean): void => {
    setEdits(
      withFile({ ...edits, merged: isMerged ? [...edits.merged, added] : edits.merged }, source, added, content),
    );
    setQuery({ file: added });
  };
  const kindOf = (file: string) => {
    const edit = edits.files.get(file);
    return edit === undefined ? undefined : edit === null ? 'removed' : stored.has(file) ? 'changed' : 'added';
  };
  const actions = (
    <>
      {canEdit && (
        <button type="button" onClick={() => openDialog(() => <AddFileDialog paths={paths} onAdd={add} />)}>
          {editText('addFile')}
        </button>
      )}
      <DialogButton permission="config.read" label={sourceText('export')}>
        <ExportDialog name={name} />
      </DialogButton>
    </>
  );
  return (
    <Panel title={editText('files')} actions={actions} isFlush>
      <div class="source-files">
        <nav aria-label={editText('files')}>
          {paths.map((each) => (
            <a
              key={each}
              href={linkTo(['stacks', name, 'source'], { file: each })}
              aria-current={each === path || undefined}
            >
              <code class="wrap">{each}</code> <ChangeMark kind={kindOf(each)} />
            </a>
          ))}
        </nav>
        <div class="column-tight">
          {(git ?? preview) && <p class="note">{editText('fromGit', { commit: source.commit?.slice(0, 7) ?? '–' })}</p>}
          {canEdit && (
            <div class="row">
              <code class="grow wrap">{path}</code>
              {edits.files.has(path) && stored.has(path) && (
                <button type="button" class="quiet" onClick={() => setText(undefined)}>
                  {editText('undoFile')}
                </button>
              )}
              {text !== null && path !== composeFiles[0] && (
                <button type="button" class="quiet" onClick={() => setText(null)}>
                  {editText('removeFile')}
                </button>
              )}
            </div>
          )}
          {typeof text === 'string' ? (
            <CodeEditor
              key={path}
              label={path}
              isLabelHidden
              language={languageOf(path)}
              rows={14}
              value={text}
              marks={marksOf(notices, path)}
              onText={canEdit ? setText : undefined}
            />
          ) : text === null ? (
            <Empty icon="trash" title={editText('willRemoveFile')} />
          ) : (
            <Empty icon="lock" title={sourceText('contentHidden')}>
              {canEdit && editText('hiddenHint')}
            </Empty>
          )}
          {source.profiles.length > 0 && (
            <p class="muted small wrap">{`${stackText('profiles')}: ${source.profiles.join(', ')}`}</p>
          )}
          {others.length > 0 && <StackPlanView plan={{ notices: others, apps: [], seeds: [] }} />}
          {problem !== undefined && <ProblemBox problem={problem} />}
        </div>
      </div>
    </Panel>
  );
}

/** Downloads a stack's files as a directory that `shoal up` can deploy. */
function ExportDialog({ name }: { readonly name: string }) {
  const [hasValues, setValues] = useState(false);
  const download = async (): Promise<void> => {
    const { zipSource } = await import('./zip-source.ts');
    const source = await call(hasValues ? 'getStackValues' : 'getStackSource', { params: { stack: name } });
    saveFile(zipSource(name, source), `${name}.zip`);
  };
  return (
    <ActionDialog title={sourceText('exportTitle', { name })} action={sourceText('export')} onSubmit={download}>
      <p>{sourceText('exportHint')}</p>
      <CheckField label={sourceText('exportValues')} isChecked={hasValues} onCheck={setValues} />
    </ActionDialog>
  );
}

/** Asks the agent for the errors and warnings of edited files. Those of the previous text stay until it answers. */
function useNotices(stack: string, compose: ComposeSource | undefined): { notices: StackNotice[]; problem?: Problem } {
  const [result, setResult] = useState<{ notices: StackNotice[]; problem?: Problem }>({ notices: [] });
  useEffect(() => {
    if (compose === undefined) return setResult({ notices: [] });
    const abort = new AbortController();
    const { signal } = abort;
    const timer = setTimeout(() => {
      call('planStack', { params: { stack }, body: { compose }, signal })
        .then(({ notices }) => signal.aborted || setResult({ notices }))
        .catch((error: unknown) => signal.aborted || setResult({ notices: [], problem: problemOf(error) }));
    }, PAUSE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [stack, JSON.stringify(compose)]);
  return result;
}
