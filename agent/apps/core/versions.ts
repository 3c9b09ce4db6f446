import { limits } from '../../../protocol/limits.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import type { App } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { StoredSpec, Version, VersionSpec } from '../../../protocol/schemas/version.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { canonicalJson } from '../../lib/core/canonical-json.ts';
import { resolvedSpec } from '../../placement/core/resolved-spec.ts';
import { appRecords, versionRecords } from '../records.ts';
import { activeApp } from './apps.ts';
import { appFileBytes, keepFiles } from './files.ts';
import { readGroup } from './groups.ts';
import { specFaults } from './spec-faults.ts';

/** Hex digits of a spec's hash; 64 bits tell the versions of one app apart. */
const SPEC_HASH_DIGITS = 16;

export const readVersion = (view: CatalogView, app: App, number: number): Version | undefined =>
  view.get(versionRecords.key(app.group, app.name, number));

/** The newest version there is. Not always number `latestVersion`: one made by a deploy that failed is gone again. */
export const latestVersion = (view: CatalogView, app: App): Version | undefined =>
  view.list(versionRecords.prefix(app.group, app.name)).at(-1)?.value;

/** A version to use: an existing one, or a new one with its writes and the app that counts it. */
export interface ChosenVersion {
  readonly ok: true;
  readonly version: Version;
  readonly app: App;
  readonly writes: readonly Write[];
}

/** A spec as people write it, and what the member that took the request found its image to stand for. */
export interface Asked {
  readonly spec: VersionSpec;
  readonly resolvedImage?: string | undefined;
}

/** The app's next version, or its latest or a deployed one when the spec, the memory it comes to and the image's digest are the same. */
export function nextVersion(
  view: CatalogView,
  app: App,
  { spec, resolvedImage }: Asked,
  context: DecideContext,
): ChosenVersion | Refused {
  const groupMemoryBytes = readGroup(view, app.group)?.defaultMemoryBytes;
  const { files, writes: contents, fieldErrors: fileFaults } = keepFiles(view, app, spec.files, context);
  const fieldErrors = [...specFaults(spec, groupMemoryBytes), ...fileFaults];
  const memoryBytes = spec.memoryBytes ?? groupMemoryBytes;
  if (fieldErrors.length > 0 || memoryBytes === undefined) {
    const named = fieldErrors.map(({ pointer, detail }) => `${pointer}: ${formatMessage(detail)}`).join('; ');
    return refuse('invalid-request', `The spec can't be used. ${named}.`, fieldErrors);
  }
  const { files: _contents, ...others } = spec;
  const kept: StoredSpec = { ...others, ...(files === undefined ? {} : { files }) };
  const content = { spec: kept, memoryBytes, ...(resolvedImage === undefined ? {} : { resolvedImage }) };
  const specHash = context.hash(canonicalJson(resolvedSpec(content))).slice(0, SPEC_HASH_DIGITS);
  const deployed = app.deployments.map(({ version }) => readVersion(view, app, version));
  const same = [latestVersion(view, app), ...deployed].find((known) => known?.specHash === specHash);
  if (same !== undefined) return { ok: true, version: same, app, writes: [] };
  const number = app.latestVersion + 1;
  if (number > limits.versionsPerApp) {
    return refuse('conflict', `The app has ${limits.versionsPerApp} versions, the most it may have. Use a new app.`);
  }
  if (contents.length > 0 && appFileBytes(view, app, contents) > limits.appFileBytes) {
    const detail = `The files of the app's versions would take more than ${limits.appFileBytes} bytes in all. Use a new app.`;
    return refuse('too-large', detail, [{ pointer: '/spec/files', detail: 'too much with those of earlier versions' }]);
  }
  const version: Version = {
    group: app.group,
    app: app.name,
    appUid: app.uid,
    number,
    ...content,
    specHash,
    createdAt: timestamp(context),
    createdBy: context.actorId,
  };
  return {
    ok: true,
    version,
    app: { ...app, latestVersion: number, updatedAt: timestamp(context) },
    writes: [{ key: versionRecords.key(app.group, app.name, number), value: version }, ...contents],
  };
}

/** Makes the next version of an app. The latest or a deployed one is answered when nothing differs from it. */
export function createVersion(
  command: CommandOf<'version.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = activeApp(view, command.group, command.app);
  if (!found.ok) return found;
  const chosen = nextVersion(view, found.app, command, context);
  if (!chosen.ok) return chosen;
  const key = appRecords.key(command.group, command.app);
  const writes = chosen.writes.length === 0 ? [] : [{ key, value: chosen.app }, ...chosen.writes];
  const primaryKey = versionRecords.key(command.group, command.app, chosen.version.number);
  return { ok: true, writes, body: chosen.version, primaryKey };
}
