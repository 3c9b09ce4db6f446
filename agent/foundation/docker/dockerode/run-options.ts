import type Docker from 'dockerode';
import {
  type ContainerOptions,
  containerOptions,
  DEFAULT_PIDS_LIMIT,
  type OptionName,
  type OptionRows,
  optionsWhere,
} from '../../../../protocol/workloads/container-options.ts';

type At<Type, Key> = Key extends keyof Type ? Type[Key] : never;
type Value<Name extends OptionName> = NonNullable<ContainerOptions[Name]>;
/** The type of the field of the create request that an option's row names. */
type Field<Name extends OptionName, Row = OptionRows[Name]> = Row extends { config: infer Key }
  ? At<Docker.ContainerCreateOptions, Key>
  : At<Docker.HostConfig, Row extends { hostConfig: infer Key } ? Key : Capitalize<Name>>;
type Converters = { [Name in OptionName]?: (value: Value<Name>) => Field<Name> };
type Mismatched = { [Name in OptionName]: Value<Name> extends Field<Name> ? never : Name }[OptionName];

/** Converts the values that Docker's API takes in another form than its CLI. The type requires one where the types differ. */
const converters: Converters & Record<Mismatched, unknown> = {
  extraHosts: (entries) => entries.map((entry) => entry.replace('=', ':')),
  tmpfs: (entries) => Object.fromEntries(entries.map((entry) => splitAt(':', entry))),
  ulimits: (entries) => entries.map(ulimitOf),
  sysctls: (entries) => Object.fromEntries(entries.map((entry) => splitAt('=', entry))),
  devices: (entries) => entries.map(deviceOf),
  gpus: (text) => [gpuRequestOf(text)],
  // It depends on the memory limit, and is set with it.
  memorySwap: () => undefined,
};

function fieldsOf(options: ContainerOptions, isConfig: boolean) {
  const entries = optionsWhere(({ config }) => isConfig === Boolean(config)).map((name) => {
    const { hostConfig, config = hostConfig } = containerOptions[name];
    const convert = converters[name] as ((value: unknown) => unknown) | undefined;
    return [config, options[name] && convert ? convert(options[name]) : options[name]];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Translates container options to the fields of a create request outside `HostConfig`. */
export const configOf = (options: ContainerOptions): Docker.ContainerCreateOptions => fieldsOf(options, true);

/** Translates container options to `HostConfig`, as the `docker` CLI does. They must be in the notation of their rows. */
export const hostConfigOf = (options: ContainerOptions): Docker.HostConfig => ({
  PidsLimit: DEFAULT_PIDS_LIMIT,
  ...fieldsOf(options, false),
});

function ulimitOf(text: string): Docker.Ulimit {
  const [name = '', soft, hard = soft] = text.split(/[=:]/);
  return { Name: name, Soft: Number(soft), Hard: Number(hard) };
}

function deviceOf(text: string): Docker.DeviceMapping {
  const [source = '', ...rest] = text.split(':');
  return {
    PathOnHost: source,
    PathInContainer: rest.find((part) => part.startsWith('/')) ?? source,
    CgroupPermissions: rest.find((part) => !part.startsWith('/')) ?? 'rwm',
  };
}

function gpuRequestOf(text: string): Docker.DeviceRequest {
  const [count, ids] = splitAt('=', text);
  const selection = ids === '' ? { Count: count === 'all' ? -1 : Number(count) } : { DeviceIDs: ids.split(',') };
  return { ...selection, Capabilities: [['gpu']] };
}

/** Splits at the first separator. The second part is empty if there is none. */
function splitAt(separator: string, text: string): readonly [string, string] {
  const [first = '', ...rest] = text.split(separator);
  return [first, rest.join(separator)];
}
