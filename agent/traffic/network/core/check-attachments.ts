import { type FieldError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { DEFAULT_NETWORK, type NetworkAttachment } from '../../../../protocol/schemas/traffic/network.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { type SpecCommand, specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import { networkRecords } from '../records.ts';
import { errorIf, labelled } from './networks.ts';

/**
 * Checks the networks that a command's spec joins. A stored version is checked again, because a network may have been deleted since.
 *
 * @throws ShoalError invalid-request
 */
export function checkAttachments(command: SpecCommand, view: CatalogView): void {
  const spec = specOfCommand(command, view);
  const fieldErrors = validateAttachments(spec?.networks ?? [], spec?.allowWorkers === true, view);
  if (fieldErrors.length > 0)
    throw new ShoalError('invalid-request', msg('apps.invalid-spec', { errors: labelled(fieldErrors) }), {
      fieldErrors,
    });
}

function validateAttachments(
  attachments: readonly NetworkAttachment[],
  allowWorkers: boolean,
  view: CatalogView,
): FieldError[] {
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
    if (allowWorkers) return { pointer, detail: msg('network.field-macvlan-workers', { name }) };
    return errorIf(name !== first, pointer, msg('network.field-second-macvlan', { name, first }));
  });
}
