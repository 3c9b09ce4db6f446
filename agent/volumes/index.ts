import { copyRecords, volumeRecords } from './records.ts';
import { volumeRoutes } from './routes.ts';

export const volumesModule = { records: [volumeRecords, copyRecords], routes: [volumeRoutes] };
