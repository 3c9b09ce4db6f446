import type { StackNotice } from '../../protocol/schemas/stacks/stack-document.ts';
import { detailText } from '../text/text.ts';
import type { CodeEditorProps, LineMark } from './code-mirror.tsx';
import { lazy } from './lazy.tsx';

/** A field for code, with line numbers and messages by line. CodeMirror is loaded when it is first shown. */
export const CodeEditor = lazy<CodeEditorProps>(async () => (await import('./code-mirror.tsx')).CodeMirror);

/** Selects the notices of a plan that are about a line of one file. */
export const marksOf = (notices: readonly StackNotice[], path: string): LineMark[] =>
  notices.flatMap(({ at, level, ...notice }) =>
    at?.file === path && at.line > 0 ? { line: at.line, level, text: detailText(notice) } : [],
  );

export const languageOf = (path: string): 'yaml' | undefined => (/\.ya?ml$/.test(path) ? 'yaml' : undefined);
