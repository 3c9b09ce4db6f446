import { type FieldError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { DEFAULT_NETWORK, type NetworkAttachment } from '../../../protocol/schemas/network.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { earlierVersion } from '../../apps/core/rollouts.ts';
import { latestVersion, readVersion } from '../../apps/core/versions.ts';
import { appRecords } from '../../apps/records.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { networkRecords } from '../records.ts';
import { errorIf, labelled } from './networks.ts';

/** The commands that store a spec or start containers from one. */
export const attachingCommands = ['version.create', 'app.deploy', 'app.rollback'] as const;
type AttachingCommand = CommandOf<(typeof attachingCommands)[number]>;

/**
 * Checks the networks that a command's spec joins. A stored version is checked again, because a network may have been deleted since.
 *
 * @throws ShoalError invalid-request
 */
export function checkAttachments(command: AttachingCommand, view: CatalogView): void {
  const spec = 'spec' in command ? command.spec : storedVersionOf(command, view)?.spec;
  const fieldErrors = validateAttachments(spec?.networks ?? [], view);
  if (fieldErrors.length > 0)
    throw new ShoalError('invalid-request', msg('apps.invalid-spec', { errors: labelled(fieldErrors) }), {
      fieldErrors,
    });
}

function storedVersionOf(command: CommandOf<'app.deploy' | 'app.rollback'>, view: CatalogView): Version | undefined {
  const app = view.get(appRecords.key(command.group, command.app));
  if (app === undefined) return undefined;
  const deployment = app.deployments.find(({ cluster }) => cluster === command.cluster);
  const number =
    command.kind === 'app.deploy'
      ? (command.version ?? deployment?.version ?? latestVersion(view, app)?.number)
      : (command.to ?? (deployment && earlierVersion(deployment)));
  return number === undefined ? undefined : readVersion(view, app, number);
}

function validateAttachments(attachments: readonly NetworkAttachment[], view: CatalogView): FieldError[] {
  const names = attachments.map(({ name }) => name);
  const recordOf = (name: string) => view.get(networkRecords.key(name));
  const first = names.find((name) => recordOf(name)?.macvlan !== undefined);
  return names.flatMap((name, index) => {
    const pointer = `/spec/networks/${index}/name`;
    if (names.indexOf(name) < index) return { pointer, detail: msg('apps.field-duplicate', { value: name }) };
    if (name === DEFAULT_NETWORK) return [];
    const network = recordOf(name);
    if (network === undefined) return { pointer, detail: msg('network.field-unknown', { name }) };
    if (network.macvlan === undefined || first === undefined) return [];
    return errorIf(name !== first, pointer, msg('network.field-second-macvlan', { name, first }));
  });
}
