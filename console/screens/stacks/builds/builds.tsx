import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { queueName, refPatterns } from '../../../../protocol/stacks/build-summary.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { BuildStatus, BuildTable, buildLink, useBuilds } from './build-table.tsx';

const RECENT_MAX = 30;

const nameOf = ({ stack, name }: BuildDefinition): string => `${stack}/${name}`;

/** Lists the build definitions, and the recent builds of all of them. */
export function BuildsScreen() {
  const definitions = useList('listBuildDefinitions', { topics: ['builds'], keyOf: nameOf });
  const builds = useBuilds({});
  return (
    <>
      <SectionHead
        actions={
          <IfAllowed permission="build-definition.put">
            <a class="button primary" href={linkTo(['builds', 'new'])}>
              {buildText('new')}
            </a>
          </IfAllowed>
        }
      />
      <div class="column">
        <ResourceView of={builds}>
          {(all) => all.length > 0 && <BuildTable builds={all.slice(0, RECENT_MAX)} hasNames />}
        </ResourceView>
        <ResourceView of={definitions}>
          {(all) => (
            <Panel title={buildText('definitions')} isFlush>
              {all.length === 0 ? (
                <Empty title={buildText('none')}>
                  {buildText('noneHint')} <code>shoal build DIR</code>
                </Empty>
              ) : (
                <Table
                  caption={buildText('definitions')}
                  columns={columns(builds.value ?? [])}
                  items={all}
                  keyOf={nameOf}
                />
              )}
            </Panel>
          )}
        </ResourceView>
      </div>
    </>
  );
}

const columns = (builds: readonly Build[]): readonly Column<BuildDefinition>[] => [
  { label: t('form.name'), cell: (each) => <a href={linkTo(['builds', each.stack, each.name])}>{nameOf(each)}</a> },
  { label: buildText('git'), cell: ({ spec }) => <span class="wrap">{spec.git.url}</span> },
  { label: buildText('ref'), cell: ({ spec }) => refPatterns(spec.git) || buildText('defaultBranch') },
  {
    label: buildText('deploy'),
    cell: ({ stack, spec: { deploy } }) =>
      deploy ? <a href={linkTo(['apps', stack, deploy.app])}>{deploy.app}</a> : '–',
  },
  {
    label: buildText('lastBuild'),
    cell: (each) => {
      const last = builds.find((build) => queueName(build) === nameOf(each));
      if (last === undefined) return '–';
      return (
        <span class="row">
          <a href={buildLink(last)}>#{last.number}</a>
          <BuildStatus state={last.state} />
          <Age at={last.createdAt} />
        </span>
      );
    },
  },
];
