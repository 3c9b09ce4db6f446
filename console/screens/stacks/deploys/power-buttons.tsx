import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { DEFAULT_PARALLEL } from '../../../../protocol/workloads/bulk-action.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { type Approver, askUser } from '../../../api/approvals.ts';
import { call } from '../../../api/client.ts';
import { listAll } from '../../../api/pages.ts';
import { problemOf } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import { useAppsOf, useContainersOf } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { useDatabases } from '../../data/databases/display.tsx';
import { DialogButton } from '../builds/dialog-button.tsx';

type Verb = 'start' | 'restart' | 'stop';

/** An app or a database in one cluster. */
interface Target {
  readonly label: string;
  readonly stack: string;
  readonly app: string;
  readonly cluster: string;
  readonly isDatabase: boolean;
  readonly containers: readonly Container[];
}

const isStopped = ({ wanted }: Container): boolean => wanted === 'stopped';
/** Only a restart replaces a stopped container whose host is lost. */
const canStart = (container: Container): boolean => isStopped(container) && staleReason(container) === undefined;

/** Offers to start, restart and stop a stack, or one of its apps. A button appears only if it has something to act on. */
export function PowerButtons({ stack, app }: { readonly stack: string; readonly app?: string }) {
  const apps = useAppsOf(stack).value;
  const containers = useContainersOf({ stack }).value;
  const databases = useDatabases().value;
  if (!apps || !containers || !databases) return null;
  const all = apps
    .filter((each) => !isJob(each) && (app ?? each.name) === each.name)
    .flatMap(({ name, deployments }) =>
      deployments.flatMap(({ cluster, replicas }): Target | [] =>
        replicas === 0
          ? []
          : {
              label: deployments.length > 1 ? `${name} · ${cluster}` : name,
              stack,
              app: name,
              cluster,
              isDatabase: databases.some((each) => each.stack === stack && each.name === name),
              containers: containers.filter((each) => each.app === name && each.cluster === cluster),
            },
      ),
    );
  const targets: Record<Verb, readonly Target[]> = {
    start: all.filter(({ containers }) => containers.some(isStopped)),
    restart: all.filter(({ containers }) => containers.length === 0 || !containers.every(canStart)),
    stop: all.filter(({ containers }) => !containers.every(isStopped)),
  };
  return (
    <>
      {(['start', 'restart', 'stop'] as const).map(
        (verb) =>
          targets[verb].length > 0 && (
            <DialogButton
              key={verb}
              permission={verb === 'restart' ? 'app.restart' : 'container.power'}
              label={t(`container.${verb}`)}
            >
              {app === undefined ? (
                <StackPowerDialog verb={verb} name={stack} targets={targets[verb]} />
              ) : (
                <AppPowerDialog verb={verb} name={app} targets={targets[verb]} />
              )}
            </DialogButton>
          ),
      )}
    </>
  );
}

/** Stopping keeps the containers and the number of replicas, so that starting brings back the same. A restart returns its operation. */
async function act(verb: Verb, { stack, app, cluster }: Target, approver: Approver): Promise<string | undefined> {
  if (verb === 'restart') return (await call('restartApp', { params: { stack, app }, body: { cluster }, approver })).id;
  // The containers may have changed while the dialog was open.
  const containers = await listAll('listContainers', { query: { stack, app } }, new AbortController().signal);
  const failures: unknown[] = [];
  for (const each of containers)
    if (each.cluster === cluster && isStopped(each) === (verb === 'start'))
      await call('actOnContainer', { params: { container: each.id, verb }, approver }).catch((error) =>
        failures.push(error),
      );
  if (failures.length > 0) throw failures[0];
  return undefined;
}

interface PowerDialogProps {
  readonly verb: Verb;
  readonly name: string;
  readonly targets: readonly Target[];
}

const dialogTextsOf = (verb: Verb, name: string) => ({
  title: t(`container.${verb}Title`, { name }),
  action: t(`container.${verb}`),
  isDanger: verb === 'stop',
});

/** Starts the operation of the stack, which follows the dependencies of the chosen apps, and opens its progress. */
function StackPowerDialog({ verb, name: stack, targets }: PowerDialogProps) {
  const byApp = [...new Map(targets.map((target) => [target.app, target])).values()];
  // Other stacks may use a database, so it is interrupted only on request.
  const [apps, setApps] = useState(() =>
    byApp.flatMap(({ app, isDatabase }) => (isDatabase && verb !== 'start' ? [] : app)),
  );
  const submit = async () => {
    const { id } = await call('actOnStack', { params: { stack, verb }, body: { apps } });
    goTo(linkTo(['operations', id]));
  };
  return (
    <ActionDialog {...dialogTextsOf(verb, stack)} canSubmit={apps.length > 0} onSubmit={submit}>
      <p>{text(`${verb}Hint`)}</p>
      <div class="column-tight">
        {byApp.map(({ app, isDatabase }) => (
          <CheckField
            key={app}
            label={isDatabase ? text('database', { name: app }) : app}
            isChecked={apps.includes(app)}
            onCheck={(isOn) => setApps(isOn ? [...apps, app] : apps.filter((each) => each !== app))}
          />
        ))}
      </div>
    </ActionDialog>
  );
}

/** A failure in one cluster does not stop the others. The dialog then stays open, with only the failed ones selected. */
function AppPowerDialog({ verb, name, targets }: PowerDialogProps) {
  const [chosen, setChosen] = useState(targets);
  const [problems, setProblems] = useState<ReadonlyMap<Target, Problem>>(new Map());
  const submit = async () => {
    const failed = new Map<Target, Problem>();
    const approver = askUser();
    const queue = chosen.values();
    const work = async () => {
      for (const target of queue) {
        try {
          const operationId = await act(verb, target, approver);
          if (operationId && chosen.length === 1) goTo(linkTo(['operations', operationId]));
        } catch (error) {
          failed.set(target, problemOf(error));
        }
      }
    };
    await Promise.all(Array.from({ length: DEFAULT_PARALLEL }, work));
    setChosen([...failed.keys()]);
    setProblems(failed);
    return failed.size > 0 ? STAY_OPEN : undefined;
  };
  return (
    <ActionDialog {...dialogTextsOf(verb, name)} canSubmit={chosen.length > 0} onSubmit={submit}>
      <p>{text(`${verb}Hint`)}</p>
      <div class="column-tight">
        {targets.map((target) => {
          const problem = problems.get(target);
          return (
            <Fragment key={target.label}>
              {targets.length > 1 && (
                <CheckField
                  label={target.label}
                  isChecked={chosen.includes(target)}
                  onCheck={(isOn) => setChosen(isOn ? [...chosen, target] : chosen.filter((each) => each !== target))}
                />
              )}
              {problem && <ProblemBox problem={problem} />}
            </Fragment>
          );
        })}
      </div>
    </ActionDialog>
  );
}
