import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { language, t } from '../../text/text.ts';
import { faultsOf, isRequest } from './check.ts';
import { formOf, type Request, requestOf, type Unread } from './draft.ts';
import { type Draft, draftAt, keepDraft } from './drafts.ts';
import { wordsOf } from './fault-words.ts';
import { parseYaml, writeYaml } from './yaml.ts';

type View = 'form' | 'yaml';

interface Begin {
  /** The key of the saved draft. If that draft exists, it overrides the other options. */
  readonly place: string;
  readonly group: string;
  readonly app: string;
  readonly request: Request;
}

const nothingUnread: Unread = new Set();

/** Holds the state of the deploy form. It keeps the form and YAML views in sync, validates them and saves the draft. */
export function useTyped({ place, group, app, request: given }: Begin) {
  const [kept] = useState(() => draftAt(place));
  const [begun] = useState<Draft>(
    () => kept ?? { group, app, form: formOf(given), base: given, hasOwnReplicas: false },
  );
  const [draft, setDraft] = useState(begun);
  const [view, setView] = useState<View>('form');
  const [yaml, setYaml] = useState('');
  /** The YAML that was generated from the form, used to detect edits. */
  const [written, setWritten] = useState('');

  const { form, base } = draft;
  const { request, unread, broken } = useMemo(() => {
    if (view === 'form') return { ...requestOf(form, base), broken: undefined };
    const parsed = parseYaml(yaml, (fault) => t('deploy.yamlFault', fault));
    return parsed.ok
      ? { request: parsed.value as Request, unread: nothingUnread, broken: undefined }
      : { request: base, unread: nothingUnread, broken: parsed.detail };
  }, [view, form, base, yaml]);
  const faults = useMemo(
    () => faultsOf(draft.group, draft.app, request, wordsOf),
    [draft.group, draft.app, request, language.value],
  );
  const isOwnYaml = view === 'yaml' && yaml !== written;
  // The form cannot represent an invalid request, so switching to it would lose input.
  const canShowForm = !isOwnYaml || (broken === undefined && isRequest(faults));
  const typed = useMemo<Draft>(
    () => (isOwnYaml && canShowForm ? { ...draft, form: formOf(request), base: request, hasOwnReplicas: true } : draft),
    [draft, request, isOwnYaml, canShowForm],
  );
  // A normal effect runs after the next paint, which would lose the last keystroke if the user navigates away immediately.
  useLayoutEffect(() => {
    if (typed !== begun) keepDraft(place, typed);
  }, [typed]);

  return {
    ...{ typed, request, unread, broken, faults, view, yaml, setYaml, canShowForm },
    isValid: faults.size === 0 && unread.size === 0 && broken === undefined,
    /** True if the form was restored from a saved draft. */
    wasKept: kept !== undefined,
    change: (part: Partial<Draft>): void => setDraft({ ...draft, ...part }),
    show: (next: View): void => {
      setDraft(typed);
      if (next === 'yaml') {
        const text = writeYaml(request);
        setYaml(text);
        setWritten(text);
      }
      setView(next);
    },
  };
}
