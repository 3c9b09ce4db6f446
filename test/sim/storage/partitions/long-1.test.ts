import { defineLongRuns } from './long-runs.ts';

defineLongRuns(1);
