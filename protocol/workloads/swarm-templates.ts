/** The placeholders of `docker service create`. Source: docs.docker.com/reference/cli/docker/service/create. */
export const PLACEHOLDERS = [
  ...(['Service.ID', 'Service.Name', 'Task.ID', 'Task.Name', 'Task.Slot'] as const),
  ...(['Node.ID', 'Node.Hostname', 'Node.Platform.Architecture', 'Node.Platform.OS'] as const),
];
export type TemplateValues = Readonly<Record<(typeof PLACEHOLDERS)[number], string>>;

/** The host that runs a replica. */
export interface TemplateHost {
  readonly hostId: string;
  readonly hostName: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Returns the values of the placeholders for one replica. */
export function templateValuesOf(
  {
    stack,
    app,
    appUid,
    replica,
    containerId,
  }: Readonly<Record<'stack' | 'app' | 'appUid' | 'containerId', string>> & { readonly replica: number },
  { hostId, hostName, labels: { arch = '', os = '' } }: TemplateHost,
): TemplateValues {
  const taskId = containerId.replace('ct_', '').toLowerCase();
  return {
    'Service.ID': appUid,
    'Service.Name': `${stack}_${app}`,
    'Task.ID': taskId,
    'Task.Name': `${stack}_${app}.${replica + 1}.${taskId}`,
    'Task.Slot': String(replica + 1),
    'Node.ID': hostId,
    'Node.Hostname': hostName,
    'Node.Platform.Architecture': arch.replace('amd64', 'x86_64').replace('arm64', 'aarch64'),
    'Node.Platform.OS': os,
  };
}

/** The source of a regular expression that matches one placeholder, such as `{{.Task.Slot}}`, and captures its name. */
export const PLACEHOLDER = `\\{\\{ *\\.(${PLACEHOLDERS.join('|').replaceAll('.', '\\.')}) *\\}\\}`;
const LABEL = '\\{\\{ *index +\\.Service\\.Labels +"([^"]{1,255})" *\\}\\}';
/** Go's way to write two braces. Before anything but a placeholder, it belongs to the app's own template. */
const ESCAPE = '\\{\\{ *"\\{\\{" *\\}\\}(?= *\\.(?:Node|Service|Task)\\.)';
const TEMPLATE = new RegExp(`${PLACEHOLDER}|${LABEL}|${ESCAPE}`, 'g');
/** Linux passes no longer string to a process (`MAX_ARG_STRLEN`), so Docker reports such a value as an error anyway. */
const EXPANDED_MAX = 131_072;

/**
 * Expands Swarm's placeholders. All other text stays as it is, because many apps take Go templates as their own settings.
 *
 * @param labels the values of `{{index .Service.Labels "NAME"}}`. Without them, that form is not expanded.
 */
export function expandTemplates(text: string, values: TemplateValues, labels?: ReadonlyMap<string, string>): string {
  let addedLength = 0;
  return text.replaceAll(TEMPLATE, (whole, name?: keyof TemplateValues, label?: string) => {
    if (name !== undefined) return values[name];
    if (label === undefined) return '{{';
    const value = labels === undefined || addedLength > EXPANDED_MAX ? whole : (labels.get(label) ?? '');
    addedLength += value.length;
    return value;
  });
}

/** Returns the names of the placeholders in a text, such as `Task.Slot`. */
export const placeholdersIn = (text: string): string[] =>
  [...text.matchAll(new RegExp(PLACEHOLDER, 'g'))].flatMap(([, name]) => name ?? []);

/** Checks for a Swarm template that `expandTemplates` leaves as it is, such as one with a function. */
export const hasUnknownTemplate = (text: string): boolean =>
  /\{\{(?:[^{}]{0,256}[ (])?\.(?:Node|Service|Task)\./.test(text.replaceAll(TEMPLATE, ''));
