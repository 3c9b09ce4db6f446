/**
 * Keeps a container from giving orders to other programs on its host.
 *
 * - The labels and variables that they read are left out of the request, and such variables of the image are unset.
 * - Docker cannot remove a label of the image, so it gets an empty value. That is not enough for two programs, which also read the
 *   names: Traefik is told to ignore the container, and an image with Caddy's labels is refused.
 * - An adopted app keeps the values that its old container had, whatever its team has set since.
 */

import type { ProgramSettings } from '../../../protocol/schemas/fleet/adoption.ts';
import {
  hasLabelPrefix,
  isOptOut,
  isProgramLabel,
  isProgramVariable,
} from '../../../protocol/workloads/host-programs.ts';
import type { CreateContainer, EngineImage } from '../../foundation/docker/engine.ts';

type Values = Readonly<Record<string, string>>;

export type Withholding =
  /** `withheld` names what the container asked for and does not get. */
  | { readonly ok: true; readonly request: CreateContainer; readonly withheld: readonly string[] }
  | { readonly ok: false; readonly label: string };

/** Gives each selected name its kept value, and lists those that have none or another. */
function keepOnly(wanted: Values, isSelected: (name: string) => boolean, kept: Values) {
  const selected = Object.keys(wanted).filter(isSelected);
  return {
    values: Object.fromEntries(Object.entries(kept).filter(([name]) => selected.includes(name))),
    removed: selected.filter((name) => !Object.hasOwn(kept, name)),
    withheld: selected.filter((name) => wanted[name] !== kept[name]),
  };
}

const without = (values: Values, names: readonly string[]): Values =>
  Object.fromEntries(Object.entries(values).filter(([name]) => !names.includes(name)));

/** @param adopted the settings of the container that this one replaces, if it belongs to an adopted app */
export function withholdSettings(
  request: CreateContainer,
  { labels: imageLabels = {}, env: imageEnv = {} }: Pick<EngineImage, 'labels' | 'env'>,
  adopted: ProgramSettings | undefined,
): Withholding {
  const labels = keepOnly({ ...imageLabels, ...request.labels }, isProgramLabel, adopted?.labels ?? {});
  const inheritedEnv = without(imageEnv, request.unsetEnv ?? []);
  const env = keepOnly({ ...inheritedEnv, ...request.env }, isProgramVariable, adopted?.env ?? {});
  const emptied = labels.removed.filter((name) => Object.hasOwn(imageLabels, name));
  const label = emptied.find((name) => hasLabelPrefix(name, 'caddy'));
  if (label !== undefined) return { ok: false, label };
  // By default, Traefik also routes to a container without labels.
  const isHiddenFromTraefik = adopted === undefined || emptied.some((name) => hasLabelPrefix(name, 'traefik'));
  // The agent is such a program too. With its labels, a helper could pass for another team's replica.
  const agentLabels = Object.keys(imageLabels).filter((name) => name.startsWith('shoal.'));
  return {
    ok: true,
    request: {
      ...request,
      labels: {
        ...Object.fromEntries([...emptied, ...agentLabels].map((name) => [name, ''])),
        ...without(request.labels, labels.removed),
        ...labels.values,
        ...(isHiddenFromTraefik && { 'traefik.enable': 'false' }),
      },
      env: { ...without(request.env, env.removed), ...env.values },
      unsetEnv: [...(request.unsetEnv ?? []), ...env.removed],
    },
    withheld: [...labels.withheld, ...env.withheld].filter((name) => !isOptOut(name, request.labels[name])),
  };
}
