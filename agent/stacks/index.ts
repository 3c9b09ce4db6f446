import { stackRoutes } from './routes.ts';

export const stacksModule = { routes: [stackRoutes] };
