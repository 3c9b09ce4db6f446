import { isSame } from '../../../../format/same.ts';
import type { Change } from '../../../stacks/changes/change.ts';
import { countEdits } from '../../../stacks/deploys/source/variable-edits.ts';
import { type Form, formOf, type Request, requestOf } from '../../deploy/draft.ts';
import { writeYaml } from '../../deploy/yaml.ts';
import { specDocument } from '../spec-document.ts';

/** What a user has changed on an app's page. It holds only the edited fields, so that it keeps the rest of a later deploy. */
export interface AppEdits {
  readonly cluster: string;
  /** The version that the first edit was made to, and its fields. */
  readonly version: number;
  readonly from: Form;
  readonly changed: Partial<Form>;
}

/** Adds a change to the edited fields, and drops those that are as deployed again. */
export function withChange(base: Request, changed: Partial<Form>, change: Partial<Form>): Partial<Form> {
  const deployed = new Map(Object.entries(formOf(base)));
  const entries = Object.entries({ ...changed, ...change });
  return Object.fromEntries(entries.filter(([field, value]) => field === 'env' || !isSame(value, deployed.get(field))));
}

/** Applies the edited fields to what is deployed now. */
export function applyEdits(base: Request, changed: Partial<Form>) {
  const deployed = formOf(base);
  const form: Form = {
    ...deployed,
    ...changed,
    env: { ...(changed.env ?? deployed.env), stored: deployed.env.stored },
  };
  const before = requestOf(deployed, base).request;
  const { request, unparsed } = requestOf(form, base);
  const changes = changeListOf(before, request);
  const count = changes.length + unparsed.size + (unparsed.has('env') ? countEdits(form.env) - 1 : 0);
  return { form, before, request, unparsed, changes, count };
}

/** Lists the edited fields and variables that a later deploy has changed too. */
export function overwrittenFields({ from, changed: { env, ...fields } }: AppEdits, base: Request): string[] {
  const now = formOf(base);
  const [old, current] = [new Map(Object.entries(from)), new Map(Object.entries(now))];
  return [
    ...Object.keys(fields).filter((field) => !isSame(old.get(field), current.get(field))),
    ...[...(env?.changed.keys() ?? [])].filter((name) => from.env.stored[name] !== now.env.stored[name]),
  ];
}

function differences<T>(
  before: object,
  after: object,
  textOf: (name: string, value: T, side: 0 | 1) => string | undefined,
): Change[] {
  const [old, now] = [new Map<string, T>(Object.entries(before)), new Map<string, T>(Object.entries(after))];
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((name): Change | [] => {
    const [from, to] = [old.get(name), now.get(name)];
    if (isSame(from, to) && (from === undefined) === (to === undefined)) return [];
    const kind = from === undefined ? 'added' : to === undefined ? 'removed' : 'changed';
    return {
      name,
      kind,
      from: from === undefined ? undefined : textOf(name, from, 0),
      to: to === undefined ? undefined : textOf(name, to, 1),
    };
  });
}

/** Names the fields as the YAML view does. Values of variables are left out. */
function changeListOf(before: Request, after: Request): Change[] {
  const fieldsOf = (
    { spec: { env: _env, files: _files, ...spec } = { image: '' }, ...rest }: Request,
    isShown: boolean,
  ) => ({
    ...specDocument(spec, isShown),
    ...rest,
  });
  const masked = [before, after].map((request) => new Map(Object.entries(fieldsOf(request, false))));
  const filesOf = ({ spec }: Request) => Object.fromEntries(spec?.files?.map((file) => [file.path, file]) ?? []);
  return [
    ...differences(fieldsOf(before, true), fieldsOf(after, true), (name, _, side) =>
      writeYaml(masked[side]?.get(name)).trimEnd(),
    ),
    ...differences(before.spec?.env ?? {}, after.spec?.env ?? {}, () => undefined),
    ...differences<{ content?: string }>(filesOf(before), filesOf(after), (_, { content }) => content),
  ];
}
