import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import type { Adoption } from '../../../protocol/schemas/fleet/adoption.ts';
import type { Session } from '../session.ts';
import { printNotices } from '../stack/print-notices.ts';
import { formatAge, printableLine } from '../view/format.ts';
import { type Column, tableLines } from '../view/table.ts';
import type { ProjectPlan } from './plan-project.ts';

const KINDS = { compose: 'Compose project', swarm: 'Swarm stack', container: 'container' };

type Summary = ProjectPlan['summary'];

const appColumns: readonly Column<Summary['apps'][number]>[] = [
  { title: 'APP', cell: ({ name }) => name },
  { title: 'IMAGE', cell: ({ image }) => image.replace(/(@sha256:\w{12})\w+/, '$1') },
  { title: 'PORTS', cell: ({ ports }) => ports.join(', ') || undefined },
  { title: 'DOMAINS', cell: ({ domains }) => domains.join(', ') || undefined },
];

const dataColumns: readonly Column<Summary['data'][number]>[] = [
  { title: 'APP', cell: ({ app }) => app },
  { title: 'MOUNT', cell: ({ target }) => target },
  { title: 'FROM', cell: ({ from }) => from },
  { title: 'BECOMES', cell: ({ becomes }) => becomes },
];

const adoptedColumns: readonly Column<Adoption>[] = [
  { title: 'ADOPTED', cell: ({ project }) => project },
  { title: 'STACK', cell: ({ stack }) => stack },
  { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, Date.now()), isNumber: true },
  { title: 'OLD CONTAINERS', cell: ({ containers }) => containers.join(', ') },
];

/** Returns a plan for --json. It has the names of variables, and no values. */
export const describePlan = ({ stack, source, request, summary, notices }: ProjectPlan) => ({
  project: request.project,
  kind: source.project.kind,
  stack,
  source: source.description,
  ...summary,
  containers: request.containers.map(({ name }) => name),
  notices: notices.map((notice) => ({ level: notice.level, detail: formatNotice(notice) })),
});

export function printPlan(session: Session, { stack, source, request, summary, notices }: ProjectPlan): void {
  const { paint, options } = session;
  const { apps, data } = summary;
  const variables = apps.flatMap(({ name, variables: names }) =>
    names.length > 0 ? `variables of ${name}: ${names.join(', ')}` : [],
  );
  const details = [
    printableLine(`from ${source.description}`),
    ...(apps.length > 0 ? tableLines(appColumns, apps, paint) : []),
    ...(data.length > 0 ? tableLines(dataColumns, data, paint) : []),
    ...variables.map(printableLine),
  ];
  const title = `${KINDS[source.project.kind]} ${request.project} becomes stack ${stack}`;
  if (!options.json && !options.quiet) session.lines([paint('strong', title), ...details.map((line) => `  ${line}`)]);
  printNotices(session, notices);
  session.info('');
}

export function printAdopted(session: Session, adoptions: readonly Adoption[]): void {
  if (adoptions.length > 0) session.lines(tableLines(adoptedColumns, adoptions, session.paint));
}
