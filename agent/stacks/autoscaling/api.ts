import type { Autoscaler } from '../../../protocol/schemas/stacks/autoscale.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';

/** What the HTTP API uses of the autoscaling module. */
export interface AutoscalingApi {
  /** Returns all autoscalers, without their status. */
  autoscalers(): readonly Autoscaler[];
  /** Adds the status from each steward that responds. */
  withAutoscaleStatus(autoscalers: readonly Autoscaler[]): Promise<readonly Autoscaler[]>;
}

/** What the routes of this module need. */
export type AutoscalingPlatform = AutoscalingApi & CatalogApi;
