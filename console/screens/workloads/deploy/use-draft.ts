import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { useUnloadWarning } from '../../../store/use-unload-warning.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { describeSchemaError } from './describe-schema-error.ts';
import { formOf, type Request, requestOf, type UnparsedFields } from './draft.ts';
import { type Draft, drafts } from './drafts.ts';
import { isRequest, validate } from './validate.ts';
import { parseYaml, writeYaml } from './yaml.ts';

type View = 'form' | 'yaml';

interface DraftOptions {
  /** The key of the saved draft. If that draft exists, it overrides the other options. */
  readonly draftKey: string;
  readonly stack: string;
  readonly app: string;
  readonly request: Request;
}

const noUnparsedFields: UnparsedFields = new Set();

/** Holds the state of the deploy form. It keeps the form and YAML views in sync, validates them and saves the draft. */
export function useDraft({ draftKey, stack, app, request: given }: DraftOptions) {
  const [saved] = useState(() => drafts.find(draftKey));
  const [initial] = useState<Draft>(
    () => saved ?? { stack, app, form: formOf(given), base: given, hasOwnReplicas: false },
  );
  const [draft, setDraft] = useState(initial);
  const [view, setView] = useState<View>('form');
  const [yaml, setYaml] = useState('');
  /** The YAML that was generated from the form, used to detect edits. */
  const [written, setWritten] = useState('');

  const { form, base } = draft;
  const { request, unparsed, yamlError } = useMemo(() => {
    if (view === 'form') return { ...requestOf(form, base), yamlError: undefined };
    const parsed = parseYaml(yaml, (error) => t('deploy.yamlError', error));
    return parsed.ok
      ? { request: parsed.value as Request, unparsed: noUnparsedFields, yamlError: undefined }
      : { request: base, unparsed: noUnparsedFields, yamlError: parsed.detail };
  }, [view, form, base, yaml]);
  const errors = useMemo(
    () => validate(draft.stack, draft.app, request, describeSchemaError, detailText),
    [draft.stack, draft.app, request, language.value],
  );
  const isOwnYaml = view === 'yaml' && yaml !== written;
  // The form cannot represent an invalid request, so switching to it would lose input.
  const canShowForm = !isOwnYaml || (yamlError === undefined && isRequest(errors));
  const typed = useMemo<Draft>(
    () => (isOwnYaml && canShowForm ? { ...draft, form: formOf(request), base: request, hasOwnReplicas: true } : draft),
    [draft, request, isOwnYaml, canShowForm],
  );
  // A normal effect runs after the next paint, which would lose the last keystroke if the user navigates away immediately.
  useLayoutEffect(() => {
    if (typed !== initial) drafts.save(draftKey, typed);
  }, [typed]);
  useUnloadWarning(typed !== initial || isOwnYaml);

  return {
    typed,
    request,
    unparsed,
    yamlError,
    errors,
    view,
    yaml,
    setYaml,
    canShowForm,
    isValid: errors.size === 0 && unparsed.size === 0 && yamlError === undefined,
    /** True if the form was restored from a saved draft. */
    wasRestored: saved !== undefined,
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
