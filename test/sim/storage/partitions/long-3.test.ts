import { defineLongRuns } from './long-runs.ts';

defineLongRuns(3);
