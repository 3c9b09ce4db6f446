import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { type Diagnostic, lintGutter, setDiagnostics } from '@codemirror/lint';
import { Compartment, EditorState, type Extension, type Text } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { parseAllDocuments } from 'yaml';
import type { StackNotice } from '../../protocol/schemas/stacks/stack-document.ts';
import { editText } from '../text/edit-text.ts';
import { codeTheme } from './code-theme.ts';
import { Status } from './status.tsx';
import '../style/code-editor.css';

/** A message about one line. Lines count from 1. */
export interface LineMark {
  readonly line: number;
  readonly level: StackNotice['level'];
  readonly text: string;
}

export interface CodeEditorProps {
  readonly label: string;
  /** Keeps the label for screen readers only, because a heading already says it. */
  readonly isLabelHidden?: boolean;
  readonly value: string;
  /** Without it, the text is read-only. */
  readonly onText?: ((text: string) => void) | undefined;
  /** YAML is highlighted, and its syntax errors are marked. */
  readonly language?: 'yaml' | undefined;
  readonly marks?: readonly LineMark[];
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly placeholder?: string;
  /** The minimum height in lines. */
  readonly rows?: number;
}

const PAUSE_MS = 300;
const MARKS_MAX = 50;
const tones = { error: 'bad', warning: 'warn', note: 'idle' } as const;
const settings = new Compartment();

/** When Chrome replaces a selection itself, it keeps the highlighting in an inline style, which violates the policy. */
const typeOver = EditorView.domEventHandlers({
  beforeinput: (event, view) => {
    const shadowRoots = view.root instanceof ShadowRoot ? [view.root] : [];
    const [range] = document.getSelection()?.getComposedRanges?.({ shadowRoots }) ?? [];
    if (event.inputType !== 'insertText' || event.data === null || range?.collapsed !== false) return false;
    const { main } = view.state.selection;
    // The browser's range lacks the lines that are not rendered, and the editor may not know a new selection yet.
    const [start, end] = [
      view.posAtDOM(range.startContainer, range.startOffset),
      view.posAtDOM(range.endContainer, range.endOffset),
    ];
    const { from, to } = main.from <= start && end <= main.to ? main : { from: start, to: end };
    const insert = view.state.toText(event.data);
    if (!view.state.readOnly)
      view.dispatch({
        changes: { from, to, insert },
        selection: { anchor: from + insert.length },
        userEvent: 'input.type',
      });
    return true;
  },
});

/** Implements `CodeEditor`. Tab is not bound, so it moves the focus as in any other field. */
export function CodeMirror(props: CodeEditorProps) {
  const { label, isLabelHidden, value, language, hint, error, rows = 6 } = props;
  const syntaxErrors = useSyntaxErrors(language === 'yaml' && props.onText ? value : '');
  const marks = (syntaxErrors.length > 0 ? syntaxErrors : (props.marks ?? []))
    .slice(0, MARKS_MAX)
    .sort((a, b) => a.line - b.line);
  const isInvalid = error !== undefined || marks.some(({ level }) => level === 'error');
  const { host, view } = useView(props, isInvalid);
  useEffect(() => {
    const { state } = view;
    const diagnostics = marks.map((mark) => diagnosticOf(mark, state.doc));
    view.dispatch(setDiagnostics(state, diagnostics));
  }, [JSON.stringify(marks)]);
  const goToLine = (mark: LineMark): void => {
    view.dispatch({ selection: { anchor: diagnosticOf(mark, view.state.doc).from }, scrollIntoView: true });
    view.focus();
  };
  return (
    <div class="field whole">
      {!isLabelHidden && <span class="label">{label}</span>}
      <div ref={host} class={isInvalid ? 'code-editor invalid' : 'code-editor'} style={{ '--rows': rows }} />
      <ul class="code-marks" aria-live="polite">
        {marks.map((mark, index) => (
          <li key={index}>
            <button type="button" class="link" onClick={() => goToLine(mark)}>
              <Status tone={tones[mark.level]}>{editText('line', { line: mark.line })}</Status>
            </button>
            <span class="wrap">{mark.text}</span>
          </li>
        ))}
      </ul>
      {error !== undefined && <span class="error">{error}</span>}
      {hint !== undefined && <span class="hint">{hint}</span>}
    </div>
  );
}

/** Keeps one editor in step with the props. */
function useView(props: CodeEditorProps, isInvalid: boolean) {
  const { label, value, language, onText, error, hint } = props;
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [view] = useState(() => {
    const report = EditorView.updateListener.of(({ docChanged, state }) => {
      const { value: before, onText: send } = latest.current;
      // An edit must not change the line endings of a whole file.
      if (docChanged && !state.doc.eq(state.toText(before)))
        send?.(state.doc.sliceString(0, undefined, before.includes('\r\n') ? '\r\n' : '\n'));
    });
    const keys = keymap.of([...defaultKeymap, ...historyKeymap]);
    const extensions = [lintGutter(), lineNumbers(), history(), keys, typeOver, codeTheme, settings.of([]), report];
    // In a shadow root, CodeMirror uses constructed style sheets. Elsewhere it adds a style element, which the policy forbids.
    const root = document.createElement('div').attachShadow({ mode: 'open' });
    return new EditorView({ doc: value, extensions, root, parent: root });
  });
  useLayoutEffect(() => {
    if (view.root instanceof ShadowRoot) host.current?.append(view.root.host);
    return () => view.destroy();
  }, []);
  useLayoutEffect(() => {
    const { state } = view;
    if (!state.doc.eq(state.toText(value)))
      view.dispatch({ changes: { from: 0, to: state.doc.length, insert: value } });
  }, [value]);
  const description = [error, hint].filter(Boolean).join(' ');
  useLayoutEffect(() => {
    const attributes = { 'aria-label': label, 'aria-description': description, 'aria-invalid': String(isInvalid) };
    const extensions: Extension = [
      EditorView.contentAttributes.of({ ...attributes, tabindex: '0' }),
      EditorState.readOnly.of(onText === undefined),
      language === 'yaml' ? yaml() : [],
      props.placeholder === undefined ? [] : placeholder(props.placeholder),
    ];
    view.dispatch({ effects: settings.reconfigure(extensions) });
  }, [label, description, isInvalid, language, onText === undefined, props.placeholder]);
  return { host, view };
}

function diagnosticOf({ line, level, text }: LineMark, doc: Text): Diagnostic {
  const { to, text: content } = doc.line(Math.min(Math.max(line, 1), doc.lines));
  return { from: to - content.trimStart().length, to, severity: level === 'note' ? 'info' : level, message: text };
}

/** Returns the first syntax error after a pause in typing. Later errors are mostly its consequences. */
function useSyntaxErrors(text: string): readonly LineMark[] {
  const [errors, setErrors] = useState<readonly LineMark[]>([]);
  useEffect(() => {
    const timer = setTimeout(() => {
      const found = parseAllDocuments(text, { merge: true }).flatMap((each) => each.errors);
      setErrors(
        found.slice(0, 1).map(({ message, linePos }) => ({
          line: linePos?.[0].line ?? 1,
          level: 'error',
          text: message.replace(/ at line \d+, column \d+:.*/s, ''),
        })),
      );
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return errors;
}
