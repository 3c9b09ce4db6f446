import { databaseEngines, findEngine } from '../../../../protocol/data/database-engines.ts';
import { LINK_VARIABLE_PATTERN, linkVariables } from '../../../../protocol/data/link-variables.ts';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { DatabaseEngine } from '../../../../protocol/schemas/data/database.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { call } from '../../../api/client.ts';
import { DraftStore } from '../../../store/draft-store.ts';
import { linkTo } from '../../../store/link.ts';
import { useApps, useStacks } from '../../../store/lists.ts';
import { route } from '../../../store/router.ts';
import { databaseText } from '../../../text/database-text.ts';
import { newText } from '../../../text/new-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { nameOf, useDatabases } from '../../data/databases/display.tsx';
import { linkWhenReady } from '../../data/databases/link-when-ready.ts';
import { startedDeploys } from '../../foundation/operations/started-deploys.ts';
import { NewHead, nameError, type Suggest, TeamField, useDraft, WithNames } from './new-parts.tsx';
import { uniqueName } from './suggest-name.ts';
import { useSubmit } from './use-submit.tsx';

interface DatabaseDraft {
  readonly engine: DatabaseEngine;
  /** The stack or `STACK/APP` to link, or an empty text. */
  readonly target: string;
  /** The stack and the name follow the other fields until the user edits them. */
  readonly stack?: string;
  readonly name?: string;
  readonly version: string;
  readonly image: string;
  readonly ha?: boolean;
  readonly env: string;
}

const drafts = new DraftStore<DatabaseDraft>();
const engines = Object.keys(databaseEngines) as DatabaseEngine[];

/**
 * Creates a database, and links it to a stack or an app.
 * `?for=STACK[/APP]` selects that, `?engine=ENGINE` selects the engine, and `?after=OPERATION` retries.
 */
export const DatabaseForm = () => (
  <>
    <NewHead title={newText('database.title')} />
    <WithNames>{(suggest) => <Form suggest={suggest} />}</WithNames>
  </>
);

function Form({ suggest }: { readonly suggest: Suggest }) {
  const given = route.value.query.get('for') ?? '';
  const asked = findEngine(route.value.query.get('engine') ?? '');
  const key = route.value.query.get('after') ?? (asked === undefined ? given : `${given} ${asked}`);
  const [draft, change] = useDraft(drafts, key, {
    engine: asked ?? 'postgres',
    target: given,
    version: '',
    image: '',
    env: '',
  });
  const { engine, target, version, image, env } = draft;
  const ha = engine === 'postgres' && draft.ha === true;
  const stacks = useStacks().value?.filter(isDeployedFromSource) ?? [];
  const [apps, databases] = [useApps().value ?? [], useDatabases().value ?? []];
  const [targetStack = '', app] = target.split('/');
  const { stack = targetStack || suggest(engine) } = draft;
  const taken = [...apps, ...databases].flatMap((each) => (each.stack === stack ? each.name : []));
  const { name = uniqueName(targetStack ? engine : 'db', taken) } = draft;
  const others = new Set([...stacks.map((each) => each.name), ...databases.map(nameOf)]);
  const targets = new Set([
    ...stacks.flatMap((each) => (each.preview ? [] : each.name)),
    ...apps.flatMap((each) => (others.has(each.stack) || others.has(nameOf(each)) ? [] : nameOf(each))),
    ...(target === '' ? [] : [target]),
  ]);
  const isEnvValid = env === '' || new RegExp(LINK_VARIABLE_PATTERN).test(env);
  const isValid = isName(stack) && isName(name) && isEnvValid;
  const { submit, footer } = useSubmit(databaseText('create'), isValid, async () => {
    const body = { name, engine, ...(ha && { ha }), ...(image ? { image } : { version: version || undefined }) };
    const { id } = await call('createDatabase', { params: { stack }, body });
    const link = linkTo(['operations', id]);
    drafts.discard(key);
    drafts.save(id, { ...draft, stack, name });
    startedDeploys.save(link, {
      retryLink: linkTo(['new', 'database'], { after: id }),
      ...(target && {
        linking: linkWhenReady({ stack, name }, { stack: targetStack, ...(app && { app }), ...(env && { env }) }),
      }),
    });
    return link;
  });
  const bind = (field: 'stack' | 'name' | 'version' | 'image' | 'env', value: string) => ({
    value,
    onText: (text: string) => change({ [field]: text.trim() }),
  });
  return (
    <form class="column new-form" onSubmit={submit}>
      <div class="panel panel-body column">
        <div class="card-grid engines" role="radiogroup" aria-label={databaseText('engine')}>
          {engines.map((each) => (
            <label key={each} class="card">
              <input type="radio" name="engine" checked={each === engine} onChange={() => change({ engine: each })} />
              {databaseEngines[each].label} <span class="muted small">{databaseEngines[each].defaultVersion}</span>
            </label>
          ))}
        </div>
        {engine === 'postgres' && (
          <CheckField label={databaseText('haChoice')} isChecked={ha} onCheck={(value) => change({ ha: value })} />
        )}
        {targets.size > 0 && (
          <ChoiceField
            label={newText('linkTo')}
            hint={newText('linkHint', { env: env || linkVariables[engine] })}
            value={target}
            choices={['', ...targets].map((value) => ({ value, label: value || newText('noLink') }))}
            onChoice={(value) => change({ target: value })}
          />
        )}
        {target !== '' && <p class="muted small">{newText('keepOpen')}</p>}
        {target === '' && <TeamField />}
      </div>
      <Collapsible
        title={newText('more')}
        summary={newText('more.database', { name: `${stack}/${name}` })}
        hasError={!isValid}
      >
        <div class="form-grid">
          <TextField {...bind('stack', stack)} label={t('deploy.stack')} error={nameError(stack)} />
          <TextField {...bind('name', name)} label={t('form.name')} error={nameError(name)} />
          {image === '' && (
            <TextField
              {...bind('version', version)}
              label={t('column.version')}
              hint={databaseText('versionHint')}
              placeholder={databaseEngines[engine].defaultVersion}
            />
          )}
          {target !== '' && (
            <TextField
              {...bind('env', env)}
              label={databaseText('variable')}
              placeholder={linkVariables[engine]}
              error={isEnvValid ? undefined : databaseText('variableError')}
            />
          )}
          <TextField {...bind('image', image)} label={databaseText('image')} hint={databaseText('imageHint')} isWide />
        </div>
      </Collapsible>
      {footer}
    </form>
  );
}
