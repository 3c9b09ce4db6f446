import Type from 'typebox';
import {
  type ContainerOption,
  containerOptions,
  type OptionName,
  type OptionRows,
  type OptionsWith,
  optionNames,
  optionsWhere,
} from '../../workloads/container-options.ts';

const ENTRIES_MAX = 64;
const pattern = '^[^\\u0000]*$';

/** The notation of a text is checked with the rest of the spec, where the error can show its syntax. */
function schemaOf({ description, ...option }: ContainerOption) {
  switch (option.kind) {
    case 'toggle':
      return Type.Boolean({ description });
    case 'size':
    case 'number':
      return Type.Integer({ minimum: option.minimum, maximum: option.maximum, description });
    case 'text':
      return Type.String({ pattern, minLength: 1, maxLength: 1_024, description });
    case 'list':
      return Type.Array(Type.String({ pattern, maxLength: 2_048 }), { maxItems: ENTRIES_MAX, description });
  }
}

type Schemas = Record<'size' | 'number', Type.TInteger> & {
  toggle: Type.TBoolean;
  text: Type.TString;
  list: Type.TArray<Type.TString>;
};
type Properties<Names extends OptionName> = { [Name in Names]: Type.TOptional<Schemas[OptionRows[Name]['kind']]> };

const propertiesOf = <Names extends OptionName>(names: readonly OptionName[]) =>
  Object.fromEntries(names.map((name) => [name, Type.Optional(schemaOf(containerOptions[name]))])) as Properties<Names>;

/** The schemas of a main container's options. */
export const mainOptions = propertiesOf<OptionName>(optionNames);

/** The schemas of the options of a sidecar or an init container. */
export const extraOptions = propertiesOf<Exclude<OptionName, OptionsWith<{ isPerReplica: true }>>>(
  optionsWhere(({ isPerReplica }) => !isPerReplica),
);
