import assert from 'node:assert/strict';
import { expect } from 'vitest';
import { validateRoute } from '../../../../agent/traffic/ingress/core/route-validation.ts';
import { validateSpec } from '../../../../agent/workloads/apps/core/validate-spec.ts';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../../protocol/compose/map-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';

interface Options {
  /** The other top-level keys, as YAML. */
  readonly top?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly routes?: readonly string[];
}

/** Maps the stack `shop`, and checks that an agent accepts it. Each service is given as the keys of a flow mapping. */
export function mapCompose(services: Readonly<Record<string, string>>, { top = '', routes, ...options }: Options = {}) {
  const lines = Object.entries(services).map(([name, keys]) => `  ${name}: { image: app, ${keys} }`);
  const files = memoryFiles({ ...options.files, 'compose.yaml': ['services:', ...lines, top].join('\n') });
  const { project, notices } = loadProject({ files, workingDirectory: '/project', composeFiles: [], variables: {} });
  assert(project, JSON.stringify(notices));
  const mapped = mapProject(project, { stack: 'shop', files, routes });
  const all = mapped.document?.apps ?? [];
  expect(all.flatMap(({ spec }) => validateSpec(spec, undefined))).toEqual([]);
  expect(all.flatMap((service) => service.routes ?? []).flatMap((route) => validateRoute(route) ?? [])).toEqual([]);
  const text = mapped.notices.map(({ level, at, detail }) => `${level} ${at?.key}: ${detail}`).join('\n');
  return { ...mapped, project, files, text, apps: Object.fromEntries(all.map((each) => [each.name, each])) };
}
