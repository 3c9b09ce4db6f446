import { type ComponentChildren, Fragment } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Errors } from 'typebox/value';
import { actionOf } from '../../../../protocol/foundation/actions.ts';
import { ResourceClient, routeOf } from '../../../../protocol/resources/client.ts';
import type { AnyValues, Field, Fields } from '../../../../protocol/resources/fields.ts';
import type { ResourceKind, ResourceTypes } from '../../../../protocol/resources/resource.ts';
import { hasDefaults, pathOf } from '../../../../protocol/resources/resource.ts';
import { Name, type Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { send } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { can, me } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { setQuery } from '../../../store/router.ts';
import { fill } from '../../../text/messages.ts';
import { commonTexts } from '../../../text/resource-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ActionDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { describeSchemaError } from '../../workloads/deploy/describe-schema-error.ts';
import { DialogButton, useTeamChoices } from '../users/parts.tsx';
import { textOf, titleOf } from './cells.tsx';
import { type Draft, draftOf, editDraft, isFolded, readDraft } from './draft.ts';
import type { Controls } from './field-controls.tsx';
import { FieldControl } from './field-controls.tsx';

/** A change may wait for another server for two minutes. */
const TIMEOUT_MS = 130_000;

type Item = ResourceTypes['item'];

/** Reads and changes all resources. */
export const resources = new ResourceClient(async (route, request) => {
  const response = await send(route, { ...request, timeoutMs: TIMEOUT_MS });
  return response.status === 204 ? undefined : response.json();
});

const fieldNameOf = ({ pointer }: { readonly pointer: string }): string => pointer.split('/')[1] ?? '';

interface FieldsDialogProps {
  readonly kind: ResourceKind;
  /** Default: the fields of the kind. */
  readonly fields?: Fields;
  readonly item?: Item | undefined;
  readonly controls?: Controls | undefined;
  readonly title: string;
  readonly action: string;
  readonly isDanger?: boolean;
  readonly canSubmit?: boolean;
  readonly onSubmit: (change: AnyValues) => Promise<unknown>;
  /** Shown above the fields. */
  readonly children?: ComponentChildren;
}

/** A dialog with a control for each field that applies, with the rare ones folded away. The API's errors about a field appear below it. */
function FieldsDialog({ kind, fields, item, controls = {}, onSubmit, children, ...dialog }: FieldsDialogProps) {
  const declared = fields === undefined ? kind : { fields };
  const defaults = Object.fromEntries(Object.entries(declared.fields).map(([name, field]) => [name, field.default]));
  const [draft, setDraft] = useState(() => draftOf(declared.fields, { ...defaults, ...item }));
  const [keptSecrets, setKeptSecrets] = useState(item?.secrets ?? []);
  const [refused, setRefused] = useState<Problem['errors']>();
  const { shown, change, invalid, isComplete } = readDraft(declared, draft, item ?? {}, keptSecrets);
  useEffect(() => {
    if (refused !== undefined) document.querySelector<HTMLElement>('dialog [aria-invalid="true"]')?.focus();
  }, [refused]);
  const [isLossAccepted, acceptLoss] = useState(false);
  const hasLoss = item !== undefined && kind.lossOf?.(item, change) !== undefined;
  const canSubmit = isComplete && dialog.canSubmit !== false && (!hasLoss || isLossAccepted);
  const onDraft = (typed: Draft) => {
    setRefused(undefined);
    setDraft((before) => editDraft(declared, before, typed));
  };
  const submit = async () => {
    try {
      return await onSubmit(change);
    } catch (error) {
      const { errors = [] } = problemOf(error);
      if (errors.length === 0 || !errors.every((each) => shown.includes(fieldNameOf(each)))) throw error;
      setRefused(errors);
      return STAY_OPEN;
    } finally {
      refresh(routeOf(kind, 'list'));
    }
  };
  const labelOf = (name: string) => textOf(kind, declared.fields[name]?.label ?? name);
  const refusalOf = (name: string): string | undefined => {
    const error = refused?.find((each) => fieldNameOf(each) === name);
    // The API's text has the name of the other field, and not its label.
    if (error?.codedDetail?.code === 'resources.field-again')
      return fill(textOf(kind, commonTexts.again), { field: labelOf(String(error.codedDetail.params.field)) });
    return detailText(error) || undefined;
  };
  const errorOf = (name: string): string | undefined => {
    const error = invalid.get(name);
    if (error !== undefined) return describeSchemaError({ ...error, instancePath: `/${name}` });
    return invalid.has(name) ? t('form.invalid') : refusalOf(name);
  };
  const controlOf = ([name, field]: [string, Field]) => {
    const Handmade = controls[name];
    if (Handmade !== undefined)
      return (
        <Fragment key={name}>
          {Handmade && <Handmade draft={draft} onDraft={onDraft} />}
          {refusalOf(name) && (
            <div class="field" role="alert">
              <span class="error">{`${labelOf(name)}: ${refusalOf(name)}`}</span>
            </div>
          )}
        </Fragment>
      );
    const isKept = keptSecrets.includes(name);
    return (
      <Fragment key={name}>
        <FieldControl
          kind={kind}
          name={name}
          field={field}
          isKept={isKept}
          value={draft[name] ?? ''}
          error={errorOf(name)}
          onText={(text) => onDraft({ [name]: text })}
        />
        {item?.secrets.includes(name) && !field.isRequired && !draft[name] && (
          <CheckField
            label={`${t('action.delete')}: ${textOf(kind, field.label)}`}
            isChecked={!isKept}
            onCheck={(isOn) =>
              setKeptSecrets(isOn ? keptSecrets.filter((each) => each !== name) : [...keptSecrets, name])
            }
          />
        )}
      </Fragment>
    );
  };
  const entries = Object.entries(declared.fields).filter(([name]) => shown.includes(name));
  const folded = entries.filter(([name, field]) => isFolded(name, field, item ?? {}));
  return (
    <ActionDialog {...dialog} canSubmit={canSubmit} onSubmit={submit}>
      {children}
      {entries.filter((entry) => !folded.includes(entry)).map(controlOf)}
      {folded.length > 0 && (
        <Collapsible
          title={textOf(kind, commonTexts.more)}
          summary={folded.map(([name]) => labelOf(name)).join(' · ')}
          hasError={folded.some(([name]) => errorOf(name) !== undefined)}
        >
          <div class="column">{folded.map(controlOf)}</div>
        </Collapsible>
      )}
      {hasLoss && <CheckField label={textOf(kind, commonTexts.loss)} isChecked={isLossAccepted} onCheck={acceptLoss} />}
    </ActionDialog>
  );
}

interface ItemDialogProps {
  readonly kind: ResourceKind;
  readonly item?: Item | undefined;
  readonly controls?: Controls | undefined;
}

/** Changes an item, or sets up a setting. */
export const EditDialog = ({ kind, item, controls }: ItemDialogProps) => (
  <FieldsDialog
    kind={kind}
    item={item}
    controls={controls}
    title={item?.name ?? titleOf(kind)}
    action={t('action.save')}
    onSubmit={(change) => resources.put(kind, item ?? {}, change)}
  />
);

/** Adds an item to a collection. `others` are the items that exist. */
export function AddDialog({ kind, controls, others }: ItemDialogProps & { readonly others: readonly Item[] }) {
  const { max, name: key } = kind.collection ?? {};
  const teams = useTeamChoices(true);
  const admins = me.value?.role === 'admin' ? [{ value: '', label: textOf(kind, commonTexts.meshAdmins) }] : [];
  const owners = max?.team === undefined ? admins : [...admins, ...teams];
  const [typed, setName] = useState('');
  const [team = owners[0]?.value ?? '', setTeam] = useState<string>();
  const id = { name: typed.trim(), team: team || undefined };
  const [invalid] = Errors(key?.schema ?? Name, id.name);
  const isTaken = others.some((other) => pathOf(other) === pathOf(id));
  const error = isTaken ? textOf(kind, commonTexts.taken) : invalid && describeSchemaError(invalid);
  return (
    <FieldsDialog
      kind={kind}
      controls={controls}
      title={addLabelOf(kind)}
      action={t('action.save')}
      canSubmit={error === undefined}
      onSubmit={async (change) => {
        await resources.put(kind, id, change);
        if (kind.tables !== undefined) setQuery({ [kind.name]: pathOf(id) });
      }}
    >
      <TextField
        label={key === undefined ? t('form.name') : textOf(kind, key.label)}
        placeholder={key?.example ?? ''}
        error={typed === '' ? undefined : error}
        value={typed}
        onText={setName}
      />
      {owners.some(({ value }) => value !== '') && (
        <ChoiceField label={textOf(kind, commonTexts.owner)} value={team} choices={owners} onChoice={setTeam} />
      )}
    </FieldsDialog>
  );
}

export const addLabelOf = (kind: ResourceKind): string =>
  fill(textOf(kind, commonTexts.add), { noun: textOf(kind, kind.noun) });

/** The buttons of an item, for users who may change it. */
export function ItemButtons({ kind, item, controls }: ItemDialogProps & { readonly item: Item }) {
  const { role, teams = [] } = me.value ?? {};
  const isOwner = role === 'admin' || teams.some((each) => each.team === item.team && each.role === 'admin');
  if (!isOwner || !can(actionOf(kind, 'put'))) return null;
  const subject = item.name ?? titleOf(kind);
  const removal = hasDefaults(kind) ? textOf(kind, commonTexts.reset) : t('action.delete');
  return (
    <>
      {Object.entries(kind.actions ?? {}).map(([verb, { label, help, fields = {} }]) => (
        <DialogButton key={verb} label={textOf(kind, label)}>
          <FieldsDialog
            kind={kind}
            fields={fields}
            title={`${textOf(kind, label)}: ${subject}`}
            action={textOf(kind, label)}
            onSubmit={(values) => resources.act(kind, verb, item, withoutEmpty(values))}
          >
            <p>{textOf(kind, help)}</p>
          </FieldsDialog>
        </DialogButton>
      ))}
      <DialogButton label={t('action.edit')}>
        <EditDialog kind={kind} item={item} controls={controls} />
      </DialogButton>
      {item.updatedAt !== '' && (
        <DialogButton label={removal} tone="danger">
          <FieldsDialog
            kind={kind}
            fields={kind.collection?.deleteOptions ?? {}}
            title={`${removal}: ${subject}`}
            action={removal}
            isDanger
            onSubmit={(options) => resources.delete(kind, item, withoutEmpty(options))}
          >
            <p>{textOf(kind, kind.deletion)}</p>
          </FieldsDialog>
        </DialogButton>
      )}
    </>
  );
}

const withoutEmpty = (values: AnyValues): AnyValues =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null));
