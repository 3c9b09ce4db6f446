import { defineLongRuns } from './long-runs.ts';

defineLongRuns(4);
