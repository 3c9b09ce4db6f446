import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';

/** The desired state of an app in one cluster. */
export type Target = Pick<Deployment, 'cluster' | 'version' | 'replicas'>;

/** The rollout options of a request. */
export type RolloutOptions = Pick<
  CommandOf<'app.deploy'>,
  | 'rollout'
  | 'canary'
  | 'traffic'
  | 'hold'
  | 'ifRunning'
  | 'awaitedPorts'
  | 'routedPorts'
  | 'version'
  | 'stackOperationId'
  | 'plannedHostId'
>;

/** A validated request to change the desired state of an app in one cluster. */
export interface DesiredChange extends Pick<Deployment, 'bulkUpgrade'> {
  readonly kind: 'deploy' | 'rollback' | 'restart' | 'scale' | 'undeploy';
  readonly options?: RolloutOptions;
  readonly target: Target;
  readonly app: App;
  /** True if this request creates the app. */
  readonly createsApp?: boolean;
  /** The writes that create the version, if it is new. */
  readonly versionWrites?: readonly Write[];
}

/** Selects the fields of a target from a larger object, such as a deployment. */
export const targetOf = ({ cluster, version, replicas }: Target): Target => ({ cluster, version, replicas });
