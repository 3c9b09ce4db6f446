import type { AllowListRecord } from '../../../../protocol/schemas/traffic/egress.ts';
import type { CatalogView, Write } from '../../catalog/core/verdict.ts';
import { allowListRecords } from '../records.ts';

/** Returns the destinations that a team or a network is limited to, or undefined if it has no limit. */
export const allowListOf = (
  view: Pick<CatalogView, 'get'>,
  type: AllowListRecord['type'],
  name: string | undefined,
): string[] | undefined => (name === undefined ? undefined : view.get(allowListRecords.key(type, name))?.allowList);

/** Returns the field `allowList` of a team or a network in the API. */
export function allowListField(
  view: CatalogView,
  type: AllowListRecord['type'],
  name: string,
): { allowList?: string[] } {
  const allowList = allowListOf(view, type, name);
  return allowList === undefined ? {} : { allowList };
}

/** Returns the write that deletes an allow-list, if there is one. */
export const allowListDeletion = (view: CatalogView, type: AllowListRecord['type'], name: string): Write[] =>
  allowListOf(view, type, name) === undefined ? [] : [{ key: allowListRecords.key(type, name), value: undefined }];
