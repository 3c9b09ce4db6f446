import { GROUPS } from './groups.ts';
import { testApplications } from './test-applications.ts';

testApplications(GROUPS.servers);
